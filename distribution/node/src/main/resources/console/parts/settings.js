/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { useQuery } from "../query.js";
import { answered, Card, Facts } from "./blocks.js";
import { table } from "./table.js";

/** @type {Column<Divert>[]} */
const DIVERT_COLUMNS = [
  { title: "Name", cell: (divert) => divert.name, look: "name" },
  { title: "Forwards to", cell: (divert) => divert.forwardingAddress, look: "text" },
  { title: "Filter", cell: (divert) => divert.filter, look: "text" },
  { title: "Exclusive", cell: (divert) => (divert.exclusive ? "yes" : "no") },
];

/** @param {Setting[]} settings */
const factsOf = (settings) => Object.fromEntries(settings.map(({ name, value }) => [name, value]));

/**
 * Shows the address settings and diverts that are in effect for an address.
 * @param {{ address: string }} props
 */
export function AddressSettings({ address }) {
  const query = useQuery("DescribeAddressSettings", { address });
  /** @param {Responses["DescribeAddressSettings"]} data */
  const cards = ({ settingList, divertList }) => html`
    <${Card} title="Address settings">
      <p class="muted">The result of all address settings that match <b>${address}</b>. A queue's own attributes take precedence.</p>
      <${Facts} of=${factsOf(settingList.filter((setting) => !setting.isDefault))} />
      <details>
        <summary>Settings with default values</summary>
        <${Facts} of=${factsOf(settingList.filter((setting) => setting.isDefault))} />
      </details>
    <//>
    <${Card} title="Diverts">${table(DIVERT_COLUMNS, divertList, { empty: "No diverts." })}<//>`;
  return answered(query, cards);
}
