import { ports } from "./quorum-plan.ts";
import { dataPath } from "./scope.ts";

/**
 * Tessera's folders. `run` is an in-memory volume with the configuration and keys from the init container, and `data`
 * holds the payloads.
 */
export const tesseraPaths = { run: "/run/ptm", data: `${dataPath}/tessera` } as const;

/**
 * Returns the Tessera 22.1 configuration shared by all managers of a network. nodes/quorum/agent adds each manager's
 * advertised address. Field names follow Tessera's `config` module.
 *
 * @param peers The URLs of all managers. A manager that joins later announces itself to the others.
 */
export function tesseraDocument(peers: readonly string[]): string {
  const document = {
    mode: "tessera",
    useWhiteList: false,
    jdbc: {
      username: "sa",
      password: "",
      // Without WRITE_DELAY=0, a payload may reach the disk up to half a second after it is acknowledged.
      url: `jdbc:h2:${tesseraPaths.data}/db;MODE=Oracle;TRACE_LEVEL_SYSTEM_OUT=0;WRITE_DELAY=0`,
      autoCreateTables: true,
    },
    // The servers start in this order. The client server, which the probes check, is last, so a ready manager is also
    // reachable by its peers and its node.
    serverConfigs: [
      { ...server("P2P"), bindingAddress: `http://0.0.0.0:${ports.ptmPeer}` },
      // The Q2T API exposes payloads. Tessera listens on all interfaces regardless of this address, so only the
      // NetworkPolicy protects it.
      server("Q2T", `http://127.0.0.1:${ports.ptmNode}`),
      // Tessera rejects 0.0.0.0 as a server address, so it is set only as the binding address.
      {
        ...server("ThirdParty", `http://127.0.0.1:${ports.ptmClient}`),
        bindingAddress: `http://0.0.0.0:${ports.ptmClient}`,
      },
    ],
    peer: peers.map((url) => ({ url })),
    keys: {
      passwords: [],
      keyData: [
        { privateKeyPath: `${tesseraPaths.run}/tessera.key`, publicKeyPath: `${tesseraPaths.run}/tessera.pub` },
      ],
    },
    alwaysSendTo: [],
    bootstrapNode: false,
    features: { enableRemoteKeyValidation: false, enablePrivacyEnhancements: false },
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}

const server = (app: string, serverAddress?: string) => ({
  app,
  ...(serverAddress === undefined ? {} : { serverAddress }),
  communicationType: "REST",
  sslConfig: { tls: "OFF" },
});
