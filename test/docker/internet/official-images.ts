/** Substitutes for the images that Docker pulls: the compilers, and the upstream images in images/table.ts. */
import { cp, realpath } from "node:fs/promises";
import { join } from "node:path";
import { images, upstreamImage } from "../../../images/table.ts";
import { compilerImages } from "../../../toolchain/compilers.ts";
import type { OrreryHome } from "../../../toolchain/home.ts";
import type { Progress } from "../../../toolchain/progress.ts";
import { resolveTools } from "../../../toolchain/toolchain.ts";
import { busyboxLayer, createLayer, debianLayer, goLayer, nodeLayer, rustLayer } from "./layers.ts";
import { proxyVariables } from "./proxy.ts";
import type { Image } from "./registry.ts";

/** The official images of Rust and Go have these packages. The slim image of Node.js has none of them. */
const buildPackages = ["bzip2", "g++", "libc6-dev", "make"];
const systemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

interface SubstituteOptions {
  /** The folder for layers that are not cached. */
  readonly folder: string;
  /** The certificates that builds must trust. */
  readonly certificates: string;
  readonly progress: Progress;
}

/** Returns the substitutes by the references of the official images. */
export async function officialImages(
  home: OrreryHome,
  { folder, certificates, progress }: SubstituteOptions,
): Promise<Record<string, Image>> {
  const debian = await debianLayer(home, ["libatomic1"]); // Node.js needs it.
  const withCompiler = await debianLayer(home, buildPackages);
  const busybox = await busyboxLayer(home, withCompiler);
  const trust = await createLayer(folder, (root) => cp(certificates, join(root, "etc/proxy.pem")));
  const compiler = (layers: Image["layers"], variables: Readonly<Record<string, string>> = {}): Image => {
    const all = { PATH: systemPath, ...proxyVariables("/etc/proxy.pem"), ...variables };
    return { layers: [...layers, trust], config: { Env: Object.entries(all).map((pair) => pair.join("=")) } };
  };
  const tools = await resolveTools(home, ["goquorum", "kubo", "traefik"], { progress });
  const program = async (names: Readonly<Record<string, string>>, config: Image["config"]): Promise<Image> => {
    const layer = await createLayer(folder, async (root) => {
      for (const [tool, name] of Object.entries(names)) {
        await cp(await realpath(tools.path(tool)), join(root, "usr/local/bin", name));
      }
    });
    // The programs from conda-forge need the dynamic loader, which the BusyBox layer lacks.
    return { layers: [debian, layer], config: { ...config, Env: [`PATH=${systemPath}`, ...(config.Env ?? [])] } };
  };
  const shell: Image = { layers: [busybox], config: { Env: [`PATH=${systemPath}`], Cmd: ["sh"] } };
  const upstream = Object.keys(images).flatMap((name) => upstreamImage(name) ?? []);
  return {
    // An image that no test runs has only BusyBox. Like the official ones, the others run as root by default.
    ...Object.fromEntries(upstream.map((reference) => [reference, shell])),
    [images.goquorum.upstream]: await program(
      { "goquorum-geth": "geth", "goquorum-bootnode": "bootnode" },
      { Entrypoint: ["geth"] },
    ),
    [images.kubo.upstream]: await program(
      { kubo: "ipfs" },
      {
        // The substitute lacks these programs, so a pod that relied on the official start script would fail.
        Entrypoint: ["/sbin/tini", "--", "/usr/local/bin/start_ipfs"],
        Cmd: ["daemon", "--migrate=true"],
        Env: ["IPFS_PATH=/data/ipfs"],
        Volumes: { "/data/ipfs": {} },
      },
    ),
    [images.ingress.upstream]: await program({ traefik: "traefik" }, { Entrypoint: ["traefik"] }),
    [compilerImages.NODE]: compiler([debian, await nodeLayer(home)]),
    [compilerImages.RUST]: compiler([withCompiler, await rustLayer(home)], { CARGO_HOME: "/usr/local/cargo" }),
    [compilerImages.GO]: compiler([withCompiler, await goLayer(home)], {
      PATH: `/go/bin:/usr/local/go/bin:${systemPath}`,
      GOPATH: "/go",
      GOTOOLCHAIN: "local",
    }),
  };
}
