/**
 * The IngressClass of local and kind clusters. The name and controller date from when Caddy served this class. They are
 * kept because users' Ingress objects refer to the name, and the controller of a class is immutable.
 */
export const ingressClass = "caddy";
export const ingressController = "orrery.dev/ingress";

/** The IngressClass manifest. It is the default class for Ingress objects that specify none. */
export const ingressClassObject = {
  apiVersion: "networking.k8s.io/v1",
  kind: "IngressClass",
  metadata: { name: ingressClass, annotations: { "ingressclass.kubernetes.io/is-default-class": "true" } },
  spec: { controller: ingressController },
};
