name: zookeeper

x-environment: &environment
  ZOO_SERVERS: >-
    server.1=zoo1:2888:3888;2181
    server.2=zoo2:2888:3888;2181
    server.3=zoo3:2888:3888;2181
  ZOO_AUTOPURGE_PURGEINTERVAL: "24"

x-member: &member
  image: zookeeper:3.10
  volumes:
    - data:/data
    - datalog:/datalog
  healthcheck:
    # A server has a mode only while it is part of a quorum.
    test: echo srvr | nc -w 3 127.0.0.1 2181 | grep -q ^Mode
    interval: 5s
  deploy:
    labels:
      swarmkit.ts.cluster: zookeeper
      swarmkit.ts.backup: "@hourly"
      swarmkit.ts.backup-method: pause

services:
  zoo1:
    <<: *member
    environment: { <<: *environment, ZOO_MY_ID: "1" }
  zoo2:
    <<: *member
    environment: { <<: *environment, ZOO_MY_ID: "2" }
  zoo3:
    <<: *member
    environment: { <<: *environment, ZOO_MY_ID: "3" }

volumes:
  data:
  datalog:
