# The image of the fake node: Node, and libfaketime for a node whose clock differs. The node itself is this package, which the lab and
# compose.yaml mount: nothing of it goes into the image, so one image serves every version. AISBF_CHECK_IMAGE_NODE names it.
#
#   docker build -t aisbf-check-node docker/node
#
# Where no registry is reached `npm run images` makes a substitute with the same interface of this machine's own packages.
ARG BASE=node:26-slim
FROM ${BASE}
RUN apt-get update -qq \
 && apt-get install -y --no-install-recommends libfaketime \
 && rm -rf /var/lib/apt/lists/*
WORKDIR /app
CMD ["node"]
