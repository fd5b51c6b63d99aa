# A healthy cluster like the lab's: three nodes behind nginx, one MySQL, one Redis and a staging node. Run it from a clone.
# `up` creates docker/by-hand, which git ignores, and writes the cluster file and the tokens there.
#
#   npm run build && docker compose -f docker/compose.yaml up -d
#   . docker/by-hand/lab.env && npx --no-install aisbf-check diagnose --cluster docker/by-hand/aisbf-check.yaml
#   docker compose -f docker/compose.yaml down -v && rm -r docker/by-hand
#
# Images are the lab's, by the same variables. Where no registry is reached: npm run images, then name the substitutes, e.g.
#   AISBF_CHECK_IMAGE_MYSQL=NAME (docker image ls "aisbf-check/*" lists them). The image of the nodes is docker/node/Dockerfile's;
# AISBF_CHECK_IMAGE_NODE names another. Where MySQL's image is MariaDB, AISBF_CHECK_DATABASE_PROGRAM=mariadbd.
# A test compares this file with what the lab itself starts.
x-restart: &quiet
  restart: 'no'
  networks: [front]

x-script: &script
  <<: *quiet
  image: ${AISBF_CHECK_IMAGE_NODE:-node:26-slim}
  volumes: ['..:/app:ro', './by-hand:/lab']

x-node: &node
  <<: *script
  command: [node, /app/packages/fake-aisbf/dist/node/main.js, --port, '8080', --contract, aisbf-0.99]
  depends_on:
    prepare: { condition: service_completed_successfully }

services:
  mysql:
    <<: *quiet
    image: ${AISBF_CHECK_IMAGE_MYSQL:-mysql:8.4}
    # As docker/mysql.args.
    command:
      - ${AISBF_CHECK_DATABASE_PROGRAM:-mysqld}
      - --skip-name-resolve
      - --innodb-buffer-pool-size=32M
      - --innodb-flush-log-at-trx-commit=0
    environment: &root
      MYSQL_ROOT_PASSWORD: ${AISBF_CHECK_ROOT_PASSWORD:-by-hand}
    ports: ['127.0.0.1:13306:3306']

  redis:
    <<: *quiet
    image: ${AISBF_CHECK_IMAGE_REDIS:-redis:7}
    # As docker/redis.args.
    command: [redis-server, --save, '', --appendonly, 'no', --protected-mode, 'no']
    ports: ['127.0.0.1:16379:6379']

  # Fills the database and writes what the nodes and the balancer read, once.
  prepare:
    <<: *script
    command: [node, /app/packages/lab/dist/by-hand/prepare.js, /lab]
    environment: *root
    depends_on: [mysql]

  providers:
    <<: *script
    command: [node, /app/packages/lab/dist/by-hand/providers.js, '80']
    networks:
      front: { aliases: [alpha.internal, beta.internal, gamma.internal, alice-home.internal, bob-home.internal, probe-home.internal] }

  aisbf-1:
    <<: *node
    hostname: aisbf-1.internal
    environment: { HOME: /lab/nodes/aisbf-1 }
    networks:
      front: { aliases: [aisbf-1.internal], ipv4_address: 10.213.77.11 }
    ports: ['127.0.0.1:18081:8080']

  aisbf-2:
    <<: *node
    hostname: aisbf-2.internal
    environment: { HOME: /lab/nodes/aisbf-2 }
    networks:
      front: { aliases: [aisbf-2.internal], ipv4_address: 10.213.77.12 }
    ports: ['127.0.0.1:18082:8080']

  aisbf-3:
    <<: *node
    hostname: aisbf-3.internal
    environment: { HOME: /lab/nodes/aisbf-3 }
    networks:
      front: { aliases: [aisbf-3.internal], ipv4_address: 10.213.77.13 }
    ports: ['127.0.0.1:18083:8080']

  staging-1:
    <<: *node
    hostname: staging-1.internal
    environment: { HOME: /lab/nodes/staging-1 }
    networks:
      front: { aliases: [staging-1.internal], ipv4_address: 10.213.77.14 }
    ports: ['127.0.0.1:18084:8080']

  balancer:
    <<: *quiet
    image: ${AISBF_CHECK_IMAGE_NGINX:-nginx:stable}
    command: [nginx, -c, /etc/aisbf-balancer/nginx.conf, -g, daemon off;]
    volumes: ['./by-hand/balancer:/etc/aisbf-balancer:ro']
    depends_on:
      prepare: { condition: service_completed_successfully }
    ports: ['127.0.0.1:18080:80']

networks:
  front:
    driver: bridge
    ipam:
      config:
        - subnet: 10.213.77.0/24
