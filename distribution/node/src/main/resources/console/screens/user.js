/* SPDX-License-Identifier: Apache-2.0 */

import { count } from "../format.js";
import { html } from "../lib/preact.js";
import { answered, badges, Card, Heading, NotFound } from "../parts/blocks.js";
import { table } from "../parts/table.js";
import { useQuery } from "../query.js";
import { isSharded } from "../shards.js";
import { Subscriptions } from "../topic/subscriptions.js";
import { userButtons } from "../user/buttons.js";
import { ConnectionList } from "./connections.js";

/** @type {Column<Grant>[]} */
const GRANTS = [
  { title: "Queues and topics", cell: ({ match }) => (match === "#" ? "all" : match), look: "name" },
  { title: "Permissions", cell: ({ permissions }) => badges(permissions) || "none", look: "text" },
  { title: "Through the role", cell: ({ role }) => role, look: "text" },
];

/** @param {{ user: string }} props */
function Grants({ user }) {
  const grants = answered(useQuery("DescribeGrants", { user }), ({ grantList }) =>
    table(GRANTS, grantList, { empty: "The user has no role, and may do nothing." }),
  );
  return html`<${Card} title="What the user may do">${grants}<//>`;
}

/** @param {ScreenProps} props */
export function UserScreen({ parameters: { name }, session, tenant, cluster }) {
  return answered(useQuery("DescribeUsers"), ({ userList }) => {
    const user = userList.find((one) => one.user === name && one.tenant === tenant);
    if (!user) {
      return html`<${NotFound}>The tenant ${tenant} has no user ${name}.<//>`;
    }
    const context = { isOwn: name === session.user, isSharded: isSharded(cluster.data) };
    return html`
      <${Heading} title=${name} about="user with ${count(user.keys, "valid key")}${user.near && `, near ${user.near}`}">
        ${session.administrator && userButtons(user, context)}
      <//>
      <${Grants} user=${name} />
      <${Subscriptions} title="Queue and HTTP subscriptions" filter=${{ owner: name }} prefix="subscriptions." />
      <${ConnectionList} title="Connections" user=${name} prefix="connections." />`;
  });
}
