/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { age, count, time } from "../format.js";
import { html, useState } from "../lib/preact.js";
import { Answered, badge, Card, queueLink, topicLink } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { List, Pager, page, useList } from "../parts/list.js";
import { tell } from "../parts/notices.js";
import { figures, Table } from "../parts/table.js";
import { refresh, useQuery } from "../query.js";
import { askToChange } from "./subscribe.js";

const TONES = { ok: "good", retrying: "warn", failing: "bad" };

const keyOf = (row) => `${row.topicName}/${row.subscriptionName}`;

async function retry({ topicName, subscriptionName }) {
  try {
    await call("RetrySubscription", { topicName, subscriptionName });
    tell(`Retrying ${subscriptionName}.`);
  } catch (error) {
    tell(error.message);
  }
  refresh();
}

function askToDelete({ topicName, subscriptionName, msgCount }) {
  const loss = msgCount > 0 && html` The ${count(msgCount, "message")} that it has not pushed will be lost.`;
  openDialog({
    title: `Delete ${subscriptionName}`,
    submit: "Delete",
    danger: true,
    body: html`<p>The subscription no longer receives the messages of <b>${topicName}</b>.${loss}</p>`,
    perform: () => call("Unsubscribe", { topicName, subscriptionName }).then(() => `Deleted ${subscriptionName}.`),
  });
}

function filterOf({ filterTag, bindingKey }) {
  const words = [...filterTag, ...bindingKey];
  return words.length === 0 ? "all messages" : html`<div class="row">${words.map((word) => badge(word))}</div>`;
}

function stateOf({ holdReason, pushState, failingSinceMillis, nextAttemptMillis }, nowMillis) {
  if (holdReason) {
    return html`${badge("held", "bad")}<div class="muted">${holdReason}</div>`;
  }
  const since = failingSinceMillis ? ` for ${age(failingSinceMillis, nowMillis)}` : "";
  const next = nextAttemptMillis > nowMillis && `next attempt in ${age(nowMillis, nextAttemptMillis)}`;
  return pushState && html`${badge(pushState + since, TONES[pushState])}<div class="muted">${next}</div>`;
}

function errorOf({ lastError, lastErrorMillis }) {
  return lastError && html`${lastError}<div class="muted">${time(lastErrorMillis)}</div>`;
}

function buttons(row) {
  return html`
    <div class="row end">
      ${row.pushState && html`<button disabled=${row.msgCount === 0} onClick=${() => retry(row)}>Retry now</button>`}
      <button onClick=${() => askToChange(row)}>Change…</button>
      <button class="danger" onClick=${() => askToDelete(row)}>Delete…</button>
    </div>`;
}

function columnsAt(nowMillis) {
  return [
    { title: "Name", cell: (row) => row.subscriptionName, look: "name" },
    {
      title: "Endpoint",
      cell: (row) => (row.protocol === "queue" ? queueLink(row.endpoint) : row.endpoint),
      look: "text",
    },
    { title: "Filter", cell: filterOf, look: "text" },
    { title: "Owner", cell: (row) => row.owner ?? html`<span class="muted">none</span>`, look: "text" },
    figures("Backlog", (row) => (row.pushState || row.msgCount > 0 ? row.msgCount : undefined)),
    { title: "State", cell: (row) => stateOf(row, nowMillis) },
    { title: "Last error", cell: errorOf, look: "text" },
    { cell: buttons, look: "buttons" },
  ];
}

/** Lists the subscriptions of one topic. The search and the page in the URL belong to the topic's subscriber queues. */
export function TopicSubscriptions({ topicName }) {
  const [offset, setOffset] = useState(0);
  const query = useQuery("DescribeSubscriptions", { topicName, offset, limit: page().limit });
  const rows = ({ subscriptionList, totalCount, timeMillis }) => html`
    <${Table} columns=${columnsAt(timeMillis)} rows=${subscriptionList} keyOf=${keyOf} empty="No subscriptions." />
    <${Pager} offset=${offset} shown=${subscriptionList.length} total=${totalCount} onTurn=${setOffset} />`;
  return html`<${Card} title="CMQ subscriptions"><${Answered} query=${query}>${rows}<//><//>`;
}

/** Lists the subscriptions of all topics. */
export function AllSubscriptions() {
  const query = useList("DescribeSubscriptions");
  const topic = { title: "Topic", cell: (row) => topicLink(row.topicName), look: "name" };
  return html`<${List} query=${query} list="subscriptionList" columns=${[topic, ...columnsAt(query.data?.timeMillis)]}
    keyOf=${keyOf} empty="No CMQ subscriptions are visible to you." />`;
}
