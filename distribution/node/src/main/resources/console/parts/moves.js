/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { time } from "../format.js";
import { html, useEffect, useRef } from "../lib/preact.js";
import { refresh, useQuery } from "../query.js";
import { badge, Card, queueLink } from "./blocks.js";
import { openDialog } from "./dialog.js";
import { Field } from "./form.js";
import { tell } from "./notices.js";
import { figures, Table } from "./table.js";

const ENDED_SHOWN_MAX = 2;
const TONES = { running: "accent", done: "good", failed: "bad" };
const KINDS = {
  redrive: {
    verb: "Redrive",
    action: "MoveMessages",
    effect: "Each message is returned to its source queue exactly once.",
    to: "source queue",
  },
  move: {
    verb: "Move",
    action: "MoveMessages",
    effect: "Each message arrives in the target queue exactly once, as a new message.",
    hasTarget: true,
  },
  discard: {
    verb: "Discard",
    action: "DiscardMessages",
    effect: "The messages are permanently deleted.",
    to: "discarded",
    danger: true,
  },
};

function askToMove({ verb, action, effect, hasTarget, danger }, what, selection) {
  openDialog({
    title: `${verb} ${what}`,
    submit: verb,
    danger,
    body: html`
      <p>From <b>${selection.queueName}</b>. ${effect}</p>
      ${hasTarget && html`<${Field} label="Target queue" name="targetQueue" required />`}
      <${Field} label="Messages per second" name="rate" type="number" min="1" max="100000" initial="1000" required />
      <${Field} label="Maximum messages" name="maxMessages" type="number" min="1" placeholder="all" />`,
    perform: async (values) => {
      await call(action, { ...selection, ...values });
    },
  });
}

/** The actions for a selection of messages. `what` describes the selection to the user. */
export function MoveButtons({ what, selection, areDead }) {
  const kinds = Object.values(KINDS).filter((kind) => areDead || kind !== KINDS.redrive);
  const button = (kind) => html`
    <button class=${kind.danger ? "danger" : ""} onClick=${() => askToMove(kind, what, selection)}>
      ${kind.verb}…
    </button>`;
  return html`<div class="row end">${kinds.map(button)}</div>`;
}

function stop({ moveId }) {
  call("CancelMove", { moveId }).then(refresh, (error) => tell(error.message));
}

const COLUMNS = [
  { title: "From", cell: (move) => queueLink(move.queueName), look: "name" },
  { title: "To", cell: (move) => KINDS[move.kind].to ?? queueLink(move.targetQueue), look: "text" },
  { title: "State", cell: (move) => html`${badge(move.state, TONES[move.state])} ${move.problem}`, look: "text" },
  figures("Moved", (move) => move.moved),
  figures("Skipped", (move) => move.skipped),
  { title: "Started by", cell: (move) => move.user, look: "text" },
  { title: "Started", cell: (move) => time(move.startedMillis) },
  {
    cell: (move) => move.state === "running" && html`<button onClick=${() => stop(move)}>Stop</button>`,
    look: "buttons",
  },
];

/** Lists running and recently finished moves of one queue or all queues. Refreshes the screen when one ends. */
export function Moves({ queueName }) {
  const { data } = useQuery("DescribeMoves");
  const moves = data?.moveList.filter((move) => !queueName || move.queueName === queueName) ?? [];
  const ended = moves.filter((move) => move.state !== "running");
  const endedIds = data && ended.map((move) => move.moveId).join();
  const wasLoaded = useRef(false);
  useEffect(() => {
    if (wasLoaded.current) {
      refresh();
    }
    wasLoaded.current = Boolean(data);
  }, [endedIds]);
  const rows = moves.filter((move) => ended.indexOf(move) < ENDED_SHOWN_MAX);
  return (
    rows.length > 0 &&
    html`<${Card} title="Moves"><${Table} columns=${COLUMNS} rows=${rows} keyOf=${(move) => move.moveId} /><//>`
  );
}
