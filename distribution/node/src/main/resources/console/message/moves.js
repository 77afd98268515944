/* SPDX-License-Identifier: Apache-2.0 */

import { call, errorOf, may, patiently, pause, sentence } from "../api.js";
import { count, nameText, number, time } from "../format.js";
import { html, useEffect, useRef } from "../lib/preact.js";
import { badge, Card, opener, queueLink } from "../parts/blocks.js";
import { openDialog } from "../parts/dialog.js";
import { Field } from "../parts/form.js";
import { act, OUTCOME_TONES } from "../parts/outcomes.js";
import { MESSAGES, quantityFields } from "../parts/quantities.js";
import { actions, figures, table } from "../parts/table.js";
import { refresh, useQuery } from "../query.js";
import { useSession } from "../session.js";
import { SelectionSummary, scopeOf, shownOf } from "./selection.js";

/** @import { Selection } from "./selection.js" */

const ENDED_SHOWN_MAX = 2;
const POLL_MILLIS = 300;
const KINDS = {
  redrive: { verb: "Redrive", past: "Redrove", effect: "Each dead letter returns to its source queue exactly once." },
  move: {
    verb: "Move",
    past: "Moved",
    effect: "Each message arrives in the target queue exactly once, with a new ID.",
  },
  discard: { verb: "Discard", past: "Discarded", effect: "The messages are permanently deleted." },
};
const LIMITS = {
  rate: { label: "Messages per second", min: 1, max: 100_000, unset: "1,000" },
  maxMessages: { label: "At most", units: MESSAGES, unset: "all" },
};

/**
 * @param {Move} move
 * @param {number} expected The number of messages that the dialog has counted.
 * @returns {Outcome}
 */
function outcomeOf({ kind, state, moved, skipped, problem }, expected = 0, past = KINDS[kind].past) {
  const gone = state === "done" ? Math.max(0, expected - moved - skipped) : 0;
  const troubles = [
    state === "cancelled" && "It was stopped, and the other messages stay.",
    state === "failed" && "It failed, and the other messages stay.",
    skipped > 0 && `Skipped ${count(skipped, "message")}.`,
    gone > 0 && `${count(gone, "message")} had changed or left the queue.`,
    problem && `Cause: ${sentence(problem)}`,
  ].filter(Boolean);
  const text = [`${past} ${count(moved, "message")}.`, ...troubles].join(" ");
  if (moved === 0) {
    return { state: "failed", text: troubles.length > 0 ? text : "No message matched." };
  }
  return { state: troubles.length > 0 ? "partly done" : "done", text };
}

/**
 * The notice of a move that this page follows tells how it has ended.
 * @param {Caller} call
 * @param {Move} move
 */
function stop(call, { moveId, kind }, isFollowed = false) {
  return act(`Stop the ${kind}`, async () => {
    await call("CancelMove", { moveId });
    return isFollowed ? undefined : "The list of moves shows how far it had come.";
  });
}

/**
 * Shows the progress of a started move, and returns its outcome.
 * @param {Task} task
 * @param {Move} started
 * @param {{ expected?: number, past?: string }} [options]
 * @returns {Promise<Outcome>}
 */
export async function follow({ call, detach, progress }, started, { expected, past = KINDS[started.kind].past } = {}) {
  detach();
  let move = started;
  while (move.state === "running") {
    progress(`${past} ${number(move.moved)} and skipped ${number(move.skipped)} so far.`, () =>
      stop(call, started, true),
    );
    await pause(POLL_MILLIS);
    const latest = await patiently(() => call("DescribeMoves", { moveId: started.moveId }), progress).then(
      ({ moveList }) => moveList[0] ?? "The leader has changed, which stops a move.",
      (thrown) => `Its progress cannot be read: ${errorOf(thrown).message}`,
    );
    if (typeof latest === "string") {
      const text = `${past} at least ${count(move.moved, "message")}. ${latest} Check which messages are left.`;
      return { state: "unknown", text };
    }
    move = latest;
  }
  return outcomeOf(move, expected, past);
}

/**
 * @param {Move["kind"]} kind
 * @param {Selection} selection
 * @param {(call: Caller) => Promise<void>} [onEnd]
 */
function askToMove(kind, selection, onEnd) {
  const { verb, effect } = KINDS[kind];
  const ids = selection.msgId ?? [];
  openDialog({
    title: `${verb} ${scopeOf(selection)} ${nameText(selection.queueName)}`,
    submit: verb,
    danger: kind === "discard",
    body: html`
      <${SelectionSummary} selection=${selection} />
      <p>${effect}</p>
      ${kind === "move" && html`<${Field} label="Target queue" name="targetQueue" required />`}
      ${ids.length !== 1 && html`<div class="pairs">${quantityFields(LIMITS)}</div>`}`,
    perform: async (task) => {
      const action = kind === "discard" ? "DiscardMessages" : "MoveMessages";
      const shown = shownOf(task.values);
      const move = await task.call(action, { ...shown, ...task.edits });
      const expected = Number(task.values.counted ?? 0);
      const outcome = await follow(task, move, {
        expected: Math.min(expected, Number(task.edits.maxMessages || expected)),
      });
      await onEnd?.(task.call);
      return outcome;
    },
  });
}

/**
 * Returns whether the user may return some dead letters of a queue to their sources.
 * @param {string} queueName
 * @param {(string | undefined)[]} known The source queues of selected messages.
 * @param {boolean} [isWholeQueue] The selection has the dead letters of any other source too.
 */
export function useMayRedrive(queueName, known, isWholeQueue) {
  const { maySend } = useSession();
  const parameters = { searchWord: queueName, limit: 1000 };
  const { data } = useQuery("DescribeDeadLetters", parameters, { live: false, enabled: known.some(Boolean) });
  const groups = data?.groupList.filter((group) => group.queueName === queueName) ?? [];
  const sources = [...known, ...(isWholeQueue ? groups.map((group) => group.sourceQueue) : [])].filter(Boolean);
  const denied = groups.filter((group) => !may(group, "redrive")).map((group) => group.sourceQueue);
  return maySend && sources.some((source) => !denied.includes(`${source}`));
}

/**
 * The buttons that take the selected messages out of a queue.
 * @param {{ queue: Guarded, selection: Selection, mayRedrive: boolean, onEnd?: (call: Caller) => Promise<void> }} props
 */
export function MoveButtons({ queue, selection, mayRedrive, onEnd }) {
  const { maySend } = useSession();
  return (
    may(queue, "consume") && [
      maySend && mayRedrive && opener("Redrive", () => askToMove("redrive", selection, onEnd)),
      maySend && opener("Move", () => askToMove("move", selection, onEnd)),
      opener("Discard", () => askToMove("discard", selection, onEnd), "danger"),
    ]
  );
}

/** @param {Move} move */
function stateOf(move) {
  const state = move.state === "running" ? move.state : outcomeOf(move).state;
  return html`${badge(move.state === "cancelled" ? "stopped" : state, OUTCOME_TONES[state])} ${move.problem}`;
}

/** @param {Move} move */
function stopButton(move) {
  const button = html`<button onClick=${() => stop(call, move)}>Stop</button>`;
  return move.state === "running" && may(move, "consume") && button;
}

/** @type {Column<Move>[]} */
const COLUMNS = [
  { title: "From", cell: (move) => queueLink(move.queueName), look: "name" },
  {
    title: "To",
    cell: (move) => ({ redrive: "source queue", discard: "discarded", move: queueLink(move.targetQueue) })[move.kind],
    look: "text",
  },
  { title: "State", cell: stateOf, look: "text" },
  figures("Moved", (move) => move.moved),
  figures("Skipped", (move) => move.skipped),
  { title: "Started by", cell: (move) => move.user, look: "text" },
  { title: "Started", cell: (move) => time(move.startedMillis) },
  actions(stopButton),
];

/**
 * Lists the running and the latest moves of all users, from one queue or all. Refreshes the screen when one ends.
 * @param {{ queueName?: string }} props
 */
export function Moves({ queueName }) {
  const { data } = useQuery("DescribeMoves", { searchWord: queueName });
  const moves = data?.moveList.filter((move) => !queueName || move.queueName === queueName) ?? [];
  const running = moves.filter((move) => move.state === "running");
  const wasRunning = useRef(0);
  useEffect(() => {
    if (running.length < wasRunning.current) {
      refresh();
    }
    wasRunning.current = running.length;
  }, [running.length]);
  const rows = [...running, ...moves.filter((move) => move.state !== "running").slice(0, ENDED_SHOWN_MAX)];
  return rows.length > 0 && html`<${Card} title="Moves">${table(COLUMNS, rows, { keyOf: (move) => move.moveId })}<//>`;
}
