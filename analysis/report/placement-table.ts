import { formatNameList } from "../../schema/errors.ts";
import { firstPods, type PlacedRecord } from "../metrics/placement.ts";
import { formatCount } from "./format.ts";
import { emptyHtml, type Html, htmlTable } from "./html/markup.ts";

/**
 * Renders a table of the members on each node and in each zone at the start of the run. Empty if all were on the same
 * node.
 */
export function placementTable(placed: readonly PlacedRecord[]): Html {
  const places = [...Map.groupBy(firstPods(placed), ({ node, zone }) => `${zone} ${node}`)];
  if (places.length < 2) return emptyHtml;
  return htmlTable(
    "Where the members ran when the load began",
    ["zone", "node", "members:", "pods"],
    places
      .sort(([one], [other]) => one.localeCompare(other, "en", { numeric: true }))
      .map(([, pods]) => [
        pods[0]?.zone ?? "none",
        pods[0]?.node ?? "none",
        formatCount(pods.length),
        formatNameList(pods.toSorted((one, other) => (one.ordinal ?? 0) - (other.ordinal ?? 0)).map(({ pod }) => pod)),
      ]),
  );
}
