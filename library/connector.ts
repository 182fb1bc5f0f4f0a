/** The package `orrery/connector`: what drivers need to talk to members of a system of one's own. All exports are a promise. */
export type { Endpoint, RunSpec } from "../schema/run/spec.ts";
export type {
  ConnectOptions,
  Connector,
  ConnectorModule,
  Member,
  OperationContext,
  Outcome,
} from "../workloads/core/connector.ts";
export { MemberClient } from "../workloads/core/member-client.ts";
export { Members } from "../workloads/core/members.ts";
