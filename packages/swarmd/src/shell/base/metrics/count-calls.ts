import { type ServerInterceptingCall, type ServerInterceptor, status } from "@grpc/grpc-js";
import { Counter, Histogram, type Registry } from "prom-client";

type Listener = Parameters<ServerInterceptingCall["start"]>[0];

const labels = ["grpc_type", "grpc_service", "grpc_method"];

/** Counts a server's calls under the metric names of go-grpc-prometheus, which existing dashboards use. */
export function countCalls(registry: Registry): ServerInterceptor {
  const registers = [registry];
  const started = new Counter({
    name: "grpc_server_started_total",
    help: "Total number of RPCs started.",
    labelNames: labels,
    registers,
  });
  const handled = new Counter({
    name: "grpc_server_handled_total",
    help: "Total number of RPCs completed, by status code.",
    labelNames: [...labels, "grpc_code"],
    registers,
  });
  const seconds = new Histogram({
    name: "grpc_server_handling_seconds",
    help: "Duration of RPCs in seconds.",
    labelNames: labels,
    registers,
  });
  return (method, call) => {
    const [, service = "", name = ""] = method.path.split("/");
    const type = typeOf(method);
    const own = { grpc_type: type, grpc_service: service, grpc_method: name };
    started.inc(own);
    const stop = seconds.startTimer(own);
    let isOver = false;
    const end = (code: status): void => {
      if (isOver) return;
      isOver = true;
      stop();
      handled.inc({ ...own, grpc_code: toGoName(code) });
    };
    const sendStatus = call.sendStatus.bind(call);
    call.sendStatus = (sent) => {
      end(sent.code ?? status.OK);
      sendStatus(sent);
    };
    const start = call.start.bind(call);
    call.start = (listener) => start(tellCancelled(listener, () => end(status.CANCELLED)));
    return call as ServerInterceptingCall;
  };
}

function tellCancelled(listener: Listener, cancelled: () => void): Listener {
  const onCancel = listener.onCancel.bind(listener);
  listener.onCancel = () => {
    cancelled();
    onCancel();
  };
  return listener;
}

function typeOf(method: { readonly requestStream: boolean; readonly responseStream: boolean }) {
  if (!method.requestStream) return method.responseStream ? "server_stream" : "unary";
  return method.responseStream ? "bidi_stream" : "client_stream";
}

/**
 * Converts a status to Go's spelling: `INVALID_ARGUMENT` becomes `InvalidArgument`, and `CANCELLED` becomes `Canceled`.
 */
function toGoName(code: status): string {
  if (code === status.OK) return "OK";
  if (code === status.CANCELLED) return "Canceled";
  const words = (status[code] ?? "UNKNOWN").toLowerCase().split("_");
  return words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join("");
}
