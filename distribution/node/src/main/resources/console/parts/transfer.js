/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { html } from "../lib/preact.js";
import { openDialog } from "./dialog.js";

function askToTransfer({ id, shard }, isSharded) {
  const subject = isSharded ? `shard ${shard}` : "the cluster";
  openDialog({
    title: `Make ${id} the leader of ${subject}`,
    submit: "Transfer",
    body: html`<p>Requests wait while ${id} loads the queues. Connected clients have to reconnect, and running moves stop.</p>`,
    perform: () => call("TransferLeadership", { node: id, shard }).then(() => `${id} is now the leader of ${subject}.`),
  });
}

/** Offers administrators to transfer the leadership of a replica's shard to that replica. */
export function TransferButton({ session, replica, isSharded }) {
  return (
    session.administrator &&
    replica.role === "follower" &&
    html`<button aria-label="Make ${replica.id} the leader" onClick=${() => askToTransfer(replica, isSharded)}>
      Make leader…
    </button>`
  );
}
