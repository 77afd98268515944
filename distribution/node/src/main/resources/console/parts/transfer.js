/* SPDX-License-Identifier: Apache-2.0 */

import { html } from "../lib/preact.js";
import { openDialog } from "./dialog.js";

/**
 * Offers administrators to transfer the leadership of a replica's shard to that replica.
 * @param {Session} session
 * @param {ShardReplica} replica
 * @param {boolean} isSharded
 */
export function transferButton(session, { id, shard, role }, isSharded) {
  const subject = isSharded ? `shard ${shard}` : "the cluster";
  const ask = () =>
    openDialog({
      title: `Make ${id} the leader of ${subject}`,
      submit: "Transfer",
      isGlobal: true,
      body: html`<p>Requests wait while ${id} loads the queues. Connected clients have to reconnect, and running moves stop.</p>`,
      perform: ({ call }) =>
        call("TransferLeadership", { node: id, shard }).then(() => `${id} is now the leader of ${subject}.`),
    });
  return (
    session.administrator &&
    role === "follower" &&
    html`<button title="Make ${id} the leader" onClick=${ask}>Make leader…</button>`
  );
}
