schema: orrery/v1
name: jvm
network:
  system: custom
  image: { packages: [default-jre-headless] }
  replicas: 1
  cpuLimit: "1"
  command: [sh, -c, exec java /Node.java]
  setup: { image: { packages: [gawk] }, command: [/setup.sh] }
  env: { JAVA_TOOL_OPTIONS: "-XX:MaxRAMPercentage=60" }
  memory: 512Mi
  ports: { http: 8080 }
  files:
    /setup.sh: |
      #!/usr/bin/env sh
      awk --version | head -n 1 > /setup/shared/awk
    /Node.java: |
      import com.sun.net.httpserver.HttpServer;
      import java.net.InetSocketAddress;
      import java.nio.file.*;

      public class Node {
        public static void main(String[] args) throws Exception {
          String awk = Files.readString(Path.of("/setup/shared/awk")).trim();
          long heapMiB = Runtime.getRuntime().maxMemory() >> 20;
          byte[] body = String.format("{\"awk\": \"%s\", \"heapMiB\": %d}", awk, heapMiB).getBytes();
          HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
          server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
          });
          server.start();
        }
      }
  operations:
    get: { get: /, ok: "json.awk.startsWith('GNU Awk') && json.heapMiB > 256" }
workload: { operations: { get: 1 }, arrival: { rate: 5/s }, phases: { warmup: 1s, measure: 5s } }
objectives:
  - { metric: success_ratio, min: 0.9 }
