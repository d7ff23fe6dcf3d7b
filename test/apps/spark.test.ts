// A write is a job with a correct result, which the history server must list as completed.
import { expect } from "vitest";
import { buildSparkImage } from "../../scripts/lib/images/example-images.ts";
import { type ExampleLab, settleTimeoutMs } from "../lib/apps/example-lab.ts";
import { describeScenario } from "../lib/apps/example-scenario.ts";

const hostnames = ["worker-1", "worker-2", "worker-3"];
const master = "http://master-1:8080/json/";
/** Each task keeps its executor busy while the file `/tmp/hold` exists on its worker. */
const job = `
import os, time
from pyspark import SparkContext

def add(numbers):
    while os.path.exists("/tmp/hold"):
        open("/tmp/held", "w").close()
        time.sleep(0.2)
    yield sum(numbers)

with SparkContext() as context:
    print("sum", context.parallelize(range(1000), 3).mapPartitions(add).sum())
`;

async function get(lab: ExampleLab, url: string) {
  return JSON.parse(await lab.runClient(`curl -fsS --max-time 30 ${url}`));
}

async function runJob(lab: ExampleLab, name: string, executors: number): Promise<void> {
  const submit = `echo "$0" > /tmp/job.py && /opt/spark/bin/spark-submit --name ${name} --executor-cores 1 \
--total-executor-cores ${executors} --executor-memory 512m --driver-memory 512m --conf spark.ui.enabled=false /tmp/job.py`;
  expect(await lab.mustCtl("task exec spark_history sh -c", submit, job)).toContain("sum 499500");
  // The history server scans its directory every ten seconds.
  await lab.hosts.until(
    name,
    async () => (await listJobs(lab)).join(),
    new RegExp(`\\b${name}\\b`),
  );
}

async function listJobs(lab: ExampleLab): Promise<readonly string[]> {
  const jobs = await get(lab, "http://history:18080/api/v1/applications?status=completed");
  return jobs.map(({ name }) => name);
}

/** Runs a command in each worker that is running. */
async function onWorkers(lab: ExampleLab, ...command: readonly string[]): Promise<string> {
  const workers = await lab.listContainers({ name: ["_worker"] });
  const runs = workers.map(({ host, id }) => lab.hosts.engine(host).docker("exec", id, ...command));
  return (await Promise.all(runs)).join("");
}

describeScenario({
  name: "spark",
  buildImages: async () => [await buildSparkImage()],
  services: ["worker"],
  isStateless: true,
  spared: ["master.1", "history.1"],
  saved: ["history"],
  cluster: {
    hostnames,
    port: 8081,
    serves: "curl -fsS http://$0:8081/json/ | grep masterwebuiurl.*http",
  },

  async checkHealth(lab) {
    const { status, aliveworkers } = await get(lab, master);
    expect([status, aliveworkers]).toEqual(["ALIVE", hostnames.length]);
    await listJobs(lab);
  },

  write: (lab, value) => runJob(lab, value, 1),

  async writeAcross(lab, value, fault) {
    await onWorkers(lab, "touch", "/tmp/hold");
    const interrupt = async (): Promise<void> => {
      const list = () => onWorkers(lab, "ls", "/tmp/held");
      await lab.hosts.until("a task on every worker", list, /^(.+\n){3}$/, settleTimeoutMs);
      await fault();
      await onWorkers(lab, "rm", "/tmp/hold");
    };
    await Promise.all([runJob(lab, value, hostnames.length), interrupt()]);
  },

  read: listJobs,
});
