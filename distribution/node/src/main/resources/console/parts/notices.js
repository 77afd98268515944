/* SPDX-License-Identifier: Apache-2.0 */

import { html, useEffect, useRef, useState } from "../lib/preact.js";
import { useWindowEvent } from "../route.js";

const TOAST_MILLIS = 6000;
const THIS_MACHINE = /^(0\.0\.0\.0|\[::1?]|127\.[\d.]+|localhost)$/;

/** Briefly shows a confirmation message. */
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

/**
 * Returns the console URL of a node. A wildcard or loopback host is replaced, because the node reports its bind address
 * and the session cookie is valid for only one host name.
 */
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
      <span>This node is not responding. The data shown is out of date. Retrying automatically.</span>
      ${others.map((node) => html`<a href=${consoleOf(node).href}>Switch to ${node.id}</a>`)}
    </p>`;
}

/** Shows a notice when this node is unreachable, when there is no leader, or when the leader has changed. */
export function ClusterNotice({ cluster }) {
  const shard = cluster.data?.shards[0];
  const leader = shard?.replicas.find((node) => node.id === shard.leader && node.role === "leader")?.id;
  const known = useRef();
  const [change, setChange] = useState(null);
  useEffect(() => {
    if (leader && known.current && leader !== known.current) {
      setChange(`The leader changed from ${known.current} to ${leader}.`);
    }
    known.current = leader ?? known.current;
  }, [leader]);
  if (cluster.error?.status === 0) {
    return html`<${NodeGone} nodes=${shard?.replicas ?? []} />`;
  }
  if (shard && !leader) {
    return html`
      <p class="notice warn" role="alert">
        The cluster has no leader. Queues are unavailable until a majority of the nodes elects one.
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
