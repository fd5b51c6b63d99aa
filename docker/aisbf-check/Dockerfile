# The image of aisbf-check: every command but those of the lab. `npm run image` puts the installed packages into its build context,
# so that the build itself reaches no registry and runs no program.
ARG BASE=node:26-slim
FROM ${BASE}
COPY node_modules /app/node_modules
ENV PATH=/app/node_modules/.bin:$PATH
# The project with the cluster file is mounted here. Nothing is written anywhere else.
# WORKDIR alone would create it for root.
COPY --chown=1000:1000 work /work
WORKDIR /work
USER 1000:1000
ENTRYPOINT ["aisbf-check"]
CMD ["--help"]
