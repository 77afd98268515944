/* SPDX-License-Identifier: Apache-2.0 */

// The types that the console's shared parts take.

interface Markup {
  type: unknown;
}
type View = Markup | string | number | boolean | null | undefined | View[];

/** The values of a form or of a URL, by name. */
type Texts = Record<string, string>;
type Arguments = Record<string, string | number | string[] | undefined>;
type CallError = import("../main/resources/console/api.js").CallError;
type Caller = typeof import("../main/resources/console/api.js").call;

interface Query<T> {
  data?: T;
  error?: CallError;
}

interface ScreenProps {
  parameters: Texts;
  cluster: Query<Cluster>;
  session: Session;
  tenant: string;
}

interface Tab {
  id: string;
  title: string;
  view: (props: never) => View;
}

interface Column<Row> {
  title?: string;
  head?: View;
  cell: (row: Row) => View;
  look?: string;
  /** The server's sort key. */
  sort?: string;
}

/** The size of a unit, its plural, its singular and other accepted spellings. */
type Unit = [number, string, string, ...string[]];

interface Quantity {
  label: string;
  /** An empty input means a default here, so "none" must not. */
  isNoneZero?: boolean;
  /** Largest first. */
  units?: Unit[];
  /** The range is only a hint, because the server validates it. */
  min?: number;
  max?: number;
  /** Describes the empty value. */
  unset?: string;
  hint?: string;
  isDecimal?: boolean;
}

interface Outcome {
  state: "done" | "partly done" | "failed" | "unknown";
  text: string;
}

/** What an action can do while it runs. */
interface Task {
  /** Calls the server for the tenant in which the action began. */
  call: Caller;
  /** Closes the action's dialog, so that its outcome is shown as a notice. */
  detach(): void;
  /** Shows the progress, and a button for `stop` if that is given. */
  progress(text: string, stop?: () => unknown): void;
  /** Opens a screen, unless the user has gone elsewhere in the meantime. */
  go(url: string): void;
}

/** A text means that the action is done. A step that changes nothing returns nothing. */
type Ending = Outcome | string | undefined;

interface DialogSpec {
  title: string;
  body: View;
  /** The label of the button that calls `perform`. */
  submit?: string;
  perform?: (form: Task & { values: Texts; edits: Texts }) => Promise<Ending>;
  danger?: boolean;
  wide?: boolean;
  /** Neither a later dialog nor another screen closes this one. */
  isKept?: boolean;
  /** A conflict closes the dialog, because it cannot show the other change. */
  isSnapshot?: boolean;
  /** The dialog concerns no single tenant. */
  isGlobal?: boolean;
}
