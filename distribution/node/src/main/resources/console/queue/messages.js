/* SPDX-License-Identifier: Apache-2.0 */

import { backlog, bytes, count, time } from "../format.js";
import { html, useState } from "../lib/preact.js";
import { Answered, badge, Card } from "../parts/blocks.js";
import { Field, Form } from "../parts/form.js";
import { Pager, page } from "../parts/list.js";
import { MoveButtons, Moves } from "../parts/moves.js";
import { figures, Table } from "../parts/table.js";
import { refresh, useQuery } from "../query.js";
import { refine } from "../route.js";
import { attemptsOf, openMessage } from "./message.js";

const PAGE_ROWS = 20;
const PREVIEW_LENGTH = 120;

function columnsOf(selection, state, areDead) {
  const open = (message) => openMessage({ queueName: selection.queueName, state }, message);
  const origin = {
    title: "Source queue",
    cell: (row) => row.sourceQueue && `${row.sourceQueue}: ${row.reason}`,
    look: "text",
  };
  return [
    { title: "ID", cell: (row) => html`<button class="plain link" onClick=${() => open(row)}>${row.msgId}</button>` },
    {
      title: "Body",
      cell: (row) => (row.bodyEncoding === "text" ? html`<code class="cut">${row.body}</code>` : badge("binary")),
      look: "preview",
    },
    ...(areDead ? [origin] : []),
    { title: "Enqueued", cell: (row) => time(row.enqueuedMillis) },
    figures("Attempts", attemptsOf),
    { title: "Size", cell: (row) => bytes(row.size), look: "figure" },
  ];
}

function tickColumn(ids, ticked, setTicked) {
  const box = (label, these) => {
    const others = ticked.filter((id) => !these.includes(id));
    return html`<input type="checkbox" aria-label=${label} checked=${these.every((id) => ticked.includes(id))}
      onChange=${(event) => setTicked(event.target.checked ? [...others, ...these] : others)} />`;
  };
  return { head: box("Select this page", ids), cell: (row) => box(`Select ${row.msgId}`, [row.msgId]) };
}

function Rows({ messages, selection, state, total }) {
  const [ticked, setTicked] = useState([]);
  const ids = messages.map((message) => message.msgId);
  const msgId = ticked.filter((id) => ids.includes(id));
  const areDead = messages.some((message) => message.sourceQueue);
  const columns = columnsOf(selection, state, areDead);
  if (state === "delayed" || messages.length === 0) {
    return html`<${Table} columns=${columns} rows=${messages} empty="No ${state} messages found." />`;
  }
  const all =
    selection.selector || selection.sourceQueue || selection.reason
      ? "every matching message in the queue"
      : `every waiting message in the queue (${total})`;
  const what = msgId.length > 0 ? count(msgId.length, "selected message") : all;
  return html`
    <div class="row end">
      <span class="muted">Apply to ${what}:</span>
      <${MoveButtons} what=${what} selection=${{ ...selection, msgId }} areDead=${areDead} />
    </div>
    <${Table} columns=${[tickColumn(ids, msgId, setTicked), ...columns]} rows=${messages} keyOf=${(row) => row.msgId} />`;
}

/** Does not poll, so that rows do not move while the user reads and selects them. */
function Page({ selection, state, total }) {
  const { offset } = page();
  const query = useQuery(
    "BrowseMessages",
    {
      ...selection,
      state: state === "delayed" ? "delayed,backing-off" : state,
      offset,
      limit: PAGE_ROWS,
      bodyLength: PREVIEW_LENGTH,
    },
    { live: false },
  );
  const unfinished = html`<p class="notice">Only the head of the queue was searched. Later messages may also match.</p>`;
  const rows = ({ msgList, more }) => html`
    ${more === 1 && msgList.length < PAGE_ROWS && unfinished}
    <${Rows} messages=${msgList} selection=${selection} state=${state} total=${total} />
    <${Pager} offset=${offset} limit=${PAGE_ROWS} shown=${msgList.length}
      more=${more === 1 && msgList.length === PAGE_ROWS} />`;
  return html`<${Answered} query=${query}>${rows}<//>`;
}

export function Messages({ queue: { queueName, visible, counting }, parameters }) {
  const { selector = "", sourceQueue = "", reason = "", state = "visible" } = parameters;
  const selection = { queueName, selector, sourceQueue, reason };
  const total = backlog({ messages: visible, counting });
  const browse = (values) => {
    refine({ ...values, offset: 0 });
    refresh();
  };
  return html`
    <${Moves} queueName=${queueName} />
    <${Card}>
      <${Form} look="filters" submit="Browse" onSubmit=${browse}>
        <${Field} label="Selector" name="selector" type="search" initial=${selector} placeholder="region = 'eu'" />
        <${Field} label="Source queue" name="sourceQueue" initial=${sourceQueue} />
        <${Field} label="Reason" name="reason" initial=${reason} />
        <${Field} label="State" name="state" as="select" initial=${state}>
          <option value="visible">visible</option>
          <option value="delayed">delayed</option>
        <//>
      <//>
      <${Page} key=${JSON.stringify([selection, state])} selection=${selection} state=${state} total=${total} />
    <//>`;
}
