import { distributionTools } from "./install/distribution-tools.ts";
import { kubernetesClient } from "./install/go-substitutes.ts";
import type { GoBuild, ReleaseFile, ToolSpec } from "./tool-spec.ts";

/**
 * This file defines the version, sources and verification of every tool. The versions of programs in images are in
 * images/table.ts. Go builds are also pinned by go.sum, and distribution packages are verified by the distribution's
 * signed lists. The Pulumi versions are repeated in package-lock.json, and the versions of Go builds in go.mod. A test
 * checks that they match.
 */

const pulumiVersion = "3.280.0";
/**
 * When changing this version, also update the conda-forge packages below and both Go modules that use the Kubernetes
 * client. A test lists them.
 */
const kubernetesVersion = "1.34.4";
const corednsVersion = "1.12.4";
const collectorVersion = "0.155.0";
/** A Jaeger release has two version numbers, one for the Go module and one for the v2 program. */
const jaegerModuleVersion = "1.76.0";
const jaegerVersion = "2.13.0";
const kuboVersion = "0.40.1";
const traefikVersion = "3.7.13";
const actionlintVersion = "1.7.12";
const kindVersion = "0.30.0";
const minikubeVersion = "1.38.1";
const helmVersion = "4.2.0";
const kustomizeVersion = "5.8.1";
const kustomizeRelease = `https://github.com/kubernetes-sigs/kustomize/releases/download/kustomize%2Fv${kustomizeVersion}`;
/** The GoQuorum release number. The Go module in `nodes/quorum` pins the commit of that release. */
const goquorumVersion = "22.7.4";
/** The last geth version that can seal Clique blocks. */
const gethVersion = "1.13.15";
/** The default node image of this kind version. */
export const kindNodeImage =
  "kindest/node:v1.34.0@sha256:7416a61b42b1662ca6ca89f02028ac133a309a2a30ba309614e8ec94d976dc5a";
/** The version of Pulumi's Kubernetes plugin, which matches the npm package @pulumi/kubernetes. */
const kubernetesPluginVersion = "4.34.2";
const kubernetesPluginModule = "github.com/pulumi/pulumi-kubernetes/provider/v4";
/** The linker flag that sets the output of `pulumi version`. The Automation API rejects a CLI without a version. */
const pulumiVersionFlag = `-X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=${pulumiVersion}`;

/**
 * The performance-critical packages: Go's standard library, and those that handle every API request, DNS lookup and
 * event.
 */
const hotPathPackages = [
  "std",
  "golang.org/x/...",
  "google.golang.org/grpc/...",
  "google.golang.org/protobuf/...",
  "k8s.io/apimachinery/...",
  "k8s.io/apiserver/...",
  "sigs.k8s.io/...",
  "github.com/coredns/...",
  "github.com/miekg/dns/...",
];
/** The shared settings for builds of `toolchain/go.mod`. */
const mainBuild = { module: "toolchain", inlined: hotPathPackages } as const;

/** The shared settings for programs that use the Kubernetes client. */
const clientBuild = { ...mainBuild, standIns: [kubernetesClient] } as const;

/** GoQuorum and geth both link to internal Go runtime symbols, so they need `-checklinkname=0`. */
const goquorumBuild = {
  module: "nodes/quorum",
  ldflags: ["-checklinkname=0", "-linkmode external", '-extldflags "-static"'],
  cgo: true,
  tags: ["netgo", "osusergo"],
} as const;
const gethBuild = { module: "nodes/quorum/geth", ldflags: ["-checklinkname=0"] } as const;

/**
 * Describes a file of a GitHub release.
 *
 * @param checksums The release file that lists the digest. The fallback is the GitHub API, which limits anonymous
 * requests.
 */
function gitHubReleaseFile(
  repository: string,
  version: string,
  file: string,
  programs: ReleaseFile["programs"],
  checksums?: string,
): ReleaseFile {
  const folder = `https://github.com/${repository}/releases/download/v${version}`;
  const description = `https://api.github.com/repos/${repository}/releases/tags/v${version}`;
  return {
    url: `${folder}/${file}`,
    programs,
    ...(checksums === undefined
      ? { checksums: description }
      : { checksums: `${folder}/${checksums}`, fallbackChecksums: description }),
  };
}

/** The pinned digests of Kubernetes programs. */
const kubernetesDigests: Readonly<Record<string, ReleaseFile["sha256"]>> = {
  kubelet: {
    "linux-x64": "03b8fea715a7ef82eeaf518dee34c72670c57cc7bc40dc1320c04fbf4f15172f",
    "linux-arm64": "c78845473c434ee85a2444eeab87f8b20f524e3ab6854a078f79468f44aad8f5",
  },
};

function kubernetesFile(program: string): ReleaseFile {
  const url = `https://dl.k8s.io/release/v${kubernetesVersion}/bin/linux/{amd64}/${program}`;
  return { url, programs: program, sha256: kubernetesDigests[program] ?? {}, checksums: `${url}.sha256` };
}

/** Returns the tool definition for a program that is built from this project's sources. */
const projectTool = (program: string, build: Omit<GoBuild, "output">) =>
  ({ version: "1", programs: [program], build: [{ ...build, output: program }] }) as const;

const kubernetesPrograms = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kubelet",
  "kube-proxy",
  "kubeadm",
] as const;

/** The name of any tool in the table. */
export type ToolName = keyof typeof tools;

/** All tools that Orrery can install, by name. */
export const tools = {
  pulumi: {
    version: pulumiVersion,
    anySystem: true,
    programs: ["pulumi", "pulumi-language-nodejs"],
    probe: { command: ["pulumi", "version"], pattern: /v?(\d+\.\d+\.\d+)/, min: "3.230.0", below: "4.0.0" },
    folders: [`~/.pulumi/versions/${pulumiVersion}/bin`, "~/.pulumi/bin"],
    release: [
      gitHubReleaseFile(
        "pulumi/pulumi",
        pulumiVersion,
        `pulumi-v${pulumiVersion}-{os}-{x64}.tar.gz`,
        {
          pulumi: "pulumi/pulumi",
          "pulumi-language-nodejs": "pulumi/pulumi-language-nodejs",
          // Only users' own programs need this host, so it is not required on PATH or built from source.
          "pulumi-language-yaml": "pulumi/pulumi-language-yaml",
        },
        `pulumi-${pulumiVersion}-checksums.txt`,
      ),
    ],
    build: [
      {
        ...mainBuild,
        package: "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi",
        output: "pulumi",
        ldflags: [pulumiVersionFlag],
        standIns: [
          "github.com/pulumi/pulumi/pkg/v3",
          "gocloud.dev",
          "github.com/aws/aws-sdk-go-v2/service/s3",
          "github.com/alecthomas/chroma/v2",
        ],
        cpuSeconds: 65,
      },
      {
        ...mainBuild,
        module: "toolchain/language-host",
        package: "github.com/pulumi/pulumi/sdk/v3/nodejs/cmd/pulumi-language-nodejs",
        output: "pulumi-language-nodejs",
        standIns: ["github.com/pulumi/pulumi/sdk/v3"],
        // This old host puts a proxy between the program and the engine, which drops resource hooks and transforms.
        edits: [
          {
            file: "github.com/pulumi/pulumi/sdk/v3/nodejs/cmd/pulumi-language-nodejs/main.go",
            from: 'fmt.Sprintf("127.0.0.1:%d", handle.Port), pipes.directory()',
            to: "req.GetMonitorAddress(), pipes.directory()",
          },
        ],
        ldflags: [pulumiVersionFlag],
        cpuSeconds: 6,
      },
    ],
  },
  "kubernetes-plugin": {
    version: kubernetesPluginVersion,
    anySystem: true,
    programs: ["pulumi-resource-kubernetes"],
    release: [
      gitHubReleaseFile(
        "pulumi/pulumi-kubernetes",
        kubernetesPluginVersion,
        `pulumi-resource-kubernetes-v${kubernetesPluginVersion}-{os}-{amd64}.tar.gz`,
        { "pulumi-resource-kubernetes": "pulumi-resource-kubernetes" },
        `pulumi-kubernetes_${kubernetesPluginVersion}_checksums.txt`,
      ),
    ],
    // The module is from release 4.25.0. The build reports the npm package's version, because Pulumi would otherwise
    // warn on every run.
    build: [
      {
        ...mainBuild,
        module: "toolchain/pulumi-kubernetes",
        package: `${kubernetesPluginModule}/cmd/pulumi-resource-kubernetes`,
        output: "pulumi-resource-kubernetes",
        ldflags: [`-X ${kubernetesPluginModule}/pkg/version.Version=${kubernetesPluginVersion}`],
        standIns: [kubernetesPluginModule, kubernetesClient, "k8s.io/apiextensions-apiserver"],
        // The type of this field has changed in Pulumi's SDK since that release.
        edits: [
          {
            file: `${kubernetesPluginModule}/pkg/gen/schema.go`,
            from: "Provider: pschema.ResourceSpec{",
            to: "Provider: &pschema.ResourceSpec{",
          },
        ],
        sources: ["toolchain/pulumi-kubernetes"],
        cpuSeconds: 42,
        cpuSecondsAlone: 100,
      },
    ],
  },
  kubernetes: {
    version: kubernetesVersion,
    programs: kubernetesPrograms,
    probe: { command: ["kubelet", "--version"], pattern: /v(\d+\.\d+\.\d+)/, min: "1.34.0", below: "1.35.0" },
    release: kubernetesPrograms.map(kubernetesFile),
    condaForge: {
      version: "1.34.3", // This is conda-forge's newest patch release of the same minor version.
      packages: {
        "kubernetes-server-1.34.3-h6950dcc_0": "631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907",
        "kubernetes-node-1.34.3-h6950dcc_0": "d1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16",
      },
    },
    build: [
      {
        ...mainBuild,
        package: "./cmd/kube",
        output: "kube",
        links: kubernetesPrograms,
        ldflags: [`-X k8s.io/component-base/version.gitVersion=v${kubernetesVersion}`],
        standIns: ["k8s.io/kubernetes", "k8s.io/apiserver"],
        cpuSeconds: 365,
      },
    ],
  },
  /** kubectl is used only by tests. */
  kubectl: {
    version: kubernetesVersion,
    programs: ["kubectl"],
    release: [kubernetesFile("kubectl")],
    condaForge: {
      version: "1.34.3",
      packages: {
        "kubernetes-client-1.34.3-h6950dcc_0": "1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e",
      },
    },
  },
  /** actionlint is used only by tests. */
  actionlint: {
    version: actionlintVersion,
    programs: ["actionlint"],
    release: [
      gitHubReleaseFile(
        "rhysd/actionlint",
        actionlintVersion,
        `actionlint_${actionlintVersion}_{os}_{amd64}.tar.gz`,
        { actionlint: "actionlint" },
        `actionlint_${actionlintVersion}_checksums.txt`,
      ),
    ],
    condaForge: {
      version: actionlintVersion,
      packages: { "actionlint-1.7.12-h8bc977c_0": "1fff5ee0d83045ef90104ca83f52b4c44feb4ab2036fc7903fe9733f50721209" },
    },
  },
  coredns: {
    version: corednsVersion,
    programs: ["coredns"],
    probe: { command: ["coredns", "--version"], pattern: /CoreDNS-(\d+\.\d+\.\d+)/, min: "1.11.0", below: "2.0.0" },
    release: [
      gitHubReleaseFile(
        "coredns/coredns",
        corednsVersion,
        `coredns_${corednsVersion}_linux_{amd64}.tgz`,
        { coredns: "coredns" },
        `coredns_${corednsVersion}_linux_{amd64}.tgz.sha256`,
      ),
    ],
    build: [{ ...clientBuild, package: "./cmd/coredns", output: "coredns", cpuSeconds: 10 }],
  },
  pause: projectTool("pause", { ...mainBuild, package: "./cmd/pause" }),
  "volume-provisioner": projectTool("volume-provisioner", {
    ...clientBuild,
    package: "./cmd/volume-provisioner",
    cpuSeconds: 3,
    cpuSecondsAlone: 90,
  }),
  "network-policy": projectTool("network-policy", {
    ...clientBuild,
    package: "./cmd/network-policy",
    cpuSeconds: 4,
    cpuSecondsAlone: 90,
  }),
  "quorum-agent": projectTool("orrery-quorum", {
    module: "nodes/quorum",
    package: "./agent",
    ldflags: ["-checklinkname=0"],
  }),
  dht: projectTool("orrery-dht", { module: "nodes/dht", package: "." }),
  "otel-collector": {
    version: collectorVersion,
    programs: ["otelcol"],
    // An otelcol on PATH may lack a required component.
    neverFromPath: true,
    probe: { command: ["otelcol", "--version"], pattern: /version v?(\d+\.\d+\.\d+)/ },
    release: [
      gitHubReleaseFile(
        "open-telemetry/opentelemetry-collector-releases",
        collectorVersion,
        `otelcol_${collectorVersion}_{os}_{amd64}.tar.gz`,
        { otelcol: "otelcol" },
        "opentelemetry-collector-releases_otelcol_checksums.txt",
      ),
    ],
    build: [
      {
        module: "toolchain/otel-collector",
        package: ".",
        output: "otelcol",
        ldflags: [`-X main.version=${collectorVersion}`],
      },
    ],
  },
  jaeger: {
    version: jaegerVersion,
    programs: ["jaeger"],
    release: [
      gitHubReleaseFile(
        "jaegertracing/jaeger",
        jaegerModuleVersion,
        `jaeger-${jaegerVersion}-{os}-{amd64}.tar.gz`,
        {
          jaeger: `jaeger-${jaegerVersion}-{os}-{amd64}/jaeger`,
        },
        `jaeger-${jaegerVersion}.sha256sum.txt`,
      ),
    ],
    build: [{ module: "toolchain/jaeger", package: "github.com/jaegertracing/jaeger/cmd/jaeger", output: "jaeger" }],
  },
  /** The program is named `kubo` here, because its upstream name, `ipfs`, is also used by other programs. */
  kubo: {
    version: kuboVersion,
    programs: ["kubo"],
    neverFromPath: true,
    probe: { command: ["kubo", "version", "--number"], pattern: /(\d+\.\d+\.\d+)/ },
    // The release has only SHA-512 checksum files.
    release: [
      gitHubReleaseFile("ipfs/kubo", kuboVersion, `kubo_v${kuboVersion}_{os}-{amd64}.tar.gz`, { kubo: "kubo/ipfs" }),
    ],
    condaForge: {
      version: kuboVersion,
      packages: { "kubo-0.40.1-hfc2019e_0": "ca5111872d9d685248abaab677b868004290026e73861ce2e4916f8d8af20312" },
      names: { kubo: "ipfs" },
    },
    build: [{ module: "toolchain/kubo", package: "github.com/ipfs/kubo/cmd/ipfs", output: "kubo" }],
  },
  traefik: {
    version: traefikVersion,
    programs: ["traefik"],
    neverFromPath: true, // The program is copied into an image.
    probe: { command: ["traefik", "version"], pattern: /Version:\s+(\d+\.\d+\.\d+)/ },
    release: [
      gitHubReleaseFile(
        "traefik/traefik",
        traefikVersion,
        `traefik_v${traefikVersion}_{os}_{amd64}.tar.gz`,
        { traefik: "traefik" },
        `traefik_v${traefikVersion}_checksums.txt`,
      ),
    ],
    condaForge: {
      version: "3.7.1",
      packages: { "traefik-3.7.1-h1266ff2_0": "3b807f754028a8c3df7e3f3abc88c441b33dc6d85601ec14faaca91b106a448a" },
    },
  },
  kind: {
    version: kindVersion,
    anySystem: true,
    programs: ["kind"],
    probe: { command: ["kind", "version"], pattern: /kind v(\d+\.\d+\.\d+)/, min: "0.27.0", below: "1.0.0" },
    release: [
      {
        url: `https://kind.sigs.k8s.io/dl/v${kindVersion}/kind-{os}-{amd64}`,
        programs: "kind",
        checksums: `https://kind.sigs.k8s.io/dl/v${kindVersion}/kind-{os}-{amd64}.sha256sum`,
      },
    ],
    condaForge: {
      version: kindVersion,
      packages: {
        "kubernetes-kind-0.30.0-ha770c72_0": "c41bccef5d871fe8c18af7998914aa0a2d3395f8cbac3d7e7b6ea71c7941e0da",
      },
    },
  },
  minikube: {
    version: minikubeVersion,
    anySystem: true,
    programs: ["minikube"],
    probe: { command: ["minikube", "version", "--short"], pattern: /v(\d+\.\d+\.\d+)/, min: "1.32.0" },
    release: [
      gitHubReleaseFile(
        "kubernetes/minikube",
        minikubeVersion,
        "minikube-{os}-{amd64}",
        "minikube",
        "minikube-{os}-{amd64}.sha256",
      ),
    ],
    condaForge: {
      version: minikubeVersion,
      packages: { "minikube-1.38.1-h280c20c_0": "05975dd3286ec5907ceaaf30e1879e5467f61ec97289cc08774bfadc7c777520" },
    },
  },
  helm: {
    version: helmVersion,
    anySystem: true,
    programs: ["helm"],
    probe: { command: ["helm", "version", "--short"], pattern: /v(\d+\.\d+\.\d+)/, min: "4.0.0", below: "5.0.0" },
    release: [
      {
        url: `https://get.helm.sh/helm-v${helmVersion}-{os}-{amd64}.tar.gz`,
        programs: { helm: "{os}-{amd64}/helm" },
        checksums: `https://get.helm.sh/helm-v${helmVersion}-{os}-{amd64}.tar.gz.sha256sum`,
      },
    ],
    condaForge: {
      version: helmVersion,
      packages: {
        "kubernetes-helm-4.2.0-h519d9b9_0": "3ffe57d53a8e727ac8c896efad0c2cd334bda2aa9d79332a0b63beccbbff693b",
      },
    },
  },
  kustomize: {
    version: kustomizeVersion,
    anySystem: true,
    programs: ["kustomize"],
    probe: { command: ["kustomize", "version"], pattern: /v?(\d+\.\d+\.\d+)/, min: "5.0.0", below: "6.0.0" },
    release: [
      {
        url: `${kustomizeRelease}/kustomize_v${kustomizeVersion}_{os}_{amd64}.tar.gz`,
        programs: { kustomize: "kustomize" },
        checksums: `${kustomizeRelease}/checksums.txt`,
      },
    ],
    condaForge: {
      version: kustomizeVersion,
      packages: { "kustomize-5.8.1-ha8f183a_0": "be2209a7226f840c39efa6a794706dbabcea5638fa4c31c658b513a95d3c8856" },
    },
  },
  goquorum: {
    version: goquorumVersion,
    programs: ["goquorum-geth", "goquorum-bootnode"],
    neverFromPath: true,
    probe: { command: ["goquorum-geth", "version"], pattern: /Quorum Version: (\d+\.\d+\.\d+)/ },
    build: [
      { ...goquorumBuild, package: "github.com/ethereum/go-ethereum/cmd/geth", output: "goquorum-geth" },
      { ...goquorumBuild, package: "github.com/ethereum/go-ethereum/cmd/bootnode", output: "goquorum-bootnode" },
    ],
  },
  geth: {
    version: gethVersion,
    programs: ["geth-geth", "geth-bootnode"],
    neverFromPath: true,
    probe: { command: ["geth-geth", "version"], pattern: /^Version: (\d+\.\d+\.\d+)/m },
    build: [
      { ...gethBuild, package: "github.com/ethereum/go-ethereum/cmd/geth", output: "geth-geth" },
      { ...gethBuild, package: "github.com/ethereum/go-ethereum/cmd/bootnode", output: "geth-bootnode" },
    ],
  },
  ...distributionTools,
} as const satisfies Record<string, ToolSpec>;
