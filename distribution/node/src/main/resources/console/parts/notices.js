/* SPDX-License-Identifier: Apache-2.0 */

import { html, useEffect, useRef, useState } from "../lib/preact.js";
import { useWindowEvent } from "../route.js";

const TOAST_MILLIS = 6000;
const THIS_MACHINE = /^(0\.0\.0\.0|\[::1?]|127\.[\d.]+|localhost)$/;

/** Says for a moment what was done. */
export function tell(text) {
  dispatchEvent(new CustomEvent("toast", { detail: { text } }));
}

export function Toast() {
  const [toast, setToast] = useState(null);
  useWindowEvent("toast", (event) => setToast(event.detail));
  useEffect(() => {
    const timer = setTimeout(() => setToast(null), TOAST_MILLIS);
    return () => clearTimeout(timer);
  }, [toast]);
  return html`<div role="status">${toast && html`<p class="toast">${toast.text}</p>`}</div>`;
}

export function Problem({ error }) {
  return error && html`<p class="notice bad" role="alert">${error.message}</p>`;
}

/** A node says where it listens, which may be "everywhere"; and a cookie is of one spelling of a host. */
function consoleOf(node) {
  const url = new URL(node.console);
  if (THIS_MACHINE.test(url.hostname)) {
    const host = node.address.replace(/:\d+$/, "");
    url.hostname = THIS_MACHINE.test(host) ? location.hostname : host;
  }
  url.hash = location.hash;
  return url;
}

function NodeGone({ nodes }) {
  const others = nodes.filter((node) => node.console?.startsWith("http") && consoleOf(node).host !== location.host);
  return html`
    <p class="notice bad row" role="alert">
      <span>This node does not answer. What you see is old; the page keeps trying.</span>
      ${others.map((node) => html`<a href=${consoleOf(node).href}>Go on at ${node.id}</a>`)}
    </p>`;
}

/** Says so when this node is gone, when nobody leads, and when another one does. */
export function ClusterNotice({ cluster }) {
  const shard = cluster.data?.shards[0];
  const leader = shard?.replicas.find((node) => node.id === shard.leader && node.role === "leader")?.id;
  const known = useRef();
  const [change, setChange] = useState(null);
  useEffect(() => {
    if (leader && known.current && leader !== known.current) {
      setChange(`${leader} leads now, in place of ${known.current}.`);
    }
    known.current = leader ?? known.current;
  }, [leader]);
  if (cluster.error?.status === 0) {
    return html`<${NodeGone} nodes=${shard?.replicas ?? []} />`;
  }
  if (shard && !leader) {
    return html`
      <p class="notice warn" role="alert">
        No node leads at the moment. Queues are served again when a majority has elected one.
      </p>`;
  }
  return (
    change &&
    html`
      <p class="notice row" role="status">
        <span class="grow">${change} Moves that were running have stopped.</span>
        <button onClick=${() => setChange(null)}>Dismiss</button>
      </p>`
  );
}
