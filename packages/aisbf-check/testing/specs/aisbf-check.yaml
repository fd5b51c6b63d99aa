entry: { url: "http://balancer.test" }
nodes:
  - { id: aisbf-1, url: "http://aisbf-1.test" }
  - { id: aisbf-2, url: "http://aisbf-2.test" }
identities:
  - { id: ops, kind: global, token: "${TOKEN}" }
  - { username: shop, token: "${TOKEN}" }
  - { username: bob, token: "${TOKEN}" }
  - { username: probe, harness: true, token: "${TOKEN}" }
  - { id: desk, kind: dashboard, username: probe, password: "${TOKEN}" }
mysql: { url: "mysql://reader@mysql.test/aisbf" }
redis: { url: "redis://redis.test" }
specs: [.]
