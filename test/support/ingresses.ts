/** The path that lists the Ingresses of all namespaces. */
export const allIngressesPath = "/apis/networking.k8s.io/v1/ingresses";

/** Returns an Ingress named `web` with one rule. */
export const ingressIn = (namespace: string, host?: string, { path = "/", ingressClassName = "nginx" } = {}) => ({
  metadata: { name: "web", namespace },
  spec: {
    ingressClassName,
    rules: [
      {
        ...(host !== undefined && { host }),
        http: { paths: [{ path, pathType: "Prefix", backend: { service: { name: "web", port: { name: "http" } } } }] },
      },
    ],
  },
});
