name: spark

x-spark: &spark
  image: spark:4.3.0
  configs:
    - { source: defaults, target: /opt/spark/conf/spark-defaults.conf }

services:
  master:
    <<: *spark
    command: [/opt/spark/bin/spark-class, org.apache.spark.deploy.master.Master, --host, master-1]
    hostname: master-1
    volumes:
      - recovery:/opt/spark/work-dir
    healthcheck:
      test: [CMD, wget, -qO, /dev/null, "http://localhost:8080/json/"]
      interval: 5s

  worker:
    <<: *spark
    command:
      [/opt/spark/bin/spark-class, org.apache.spark.deploy.worker.Worker, "spark://master-1:7077"]
    environment:
      SPARK_WORKER_DIR: /opt/spark/work-dir
    healthcheck:
      # A worker knows this URL once it has registered with the master.
      test: wget -qO - http://localhost:8081/json/ | grep -q 'masterwebuiurl.*http'
      interval: 5s
    deploy:
      replicas: 3
      labels:
        swarmkit.ts.cluster: workers

  # Submit jobs in this task, so that their event logs reach its volume.
  history:
    <<: *spark
    command: [/opt/spark/bin/spark-class, org.apache.spark.deploy.history.HistoryServer]
    volumes:
      - events:/opt/spark/work-dir
    healthcheck:
      test: [CMD, wget, -qO, /dev/null, "http://localhost:18080/api/v1/version"]
      interval: 5s
    deploy:
      labels:
        swarmkit.ts.backup: "@daily"
        swarmkit.ts.backup-method: live

volumes:
  recovery:
  events:

configs:
  defaults:
    content: |
      spark.master spark://master-1:7077
      spark.deploy.recoveryMode FILESYSTEM
      spark.deploy.recoveryDirectory /opt/spark/work-dir
      spark.eventLog.enabled true
      spark.eventLog.dir /opt/spark/work-dir
      spark.history.fs.logDirectory /opt/spark/work-dir
