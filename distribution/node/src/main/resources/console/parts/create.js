/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { html } from "../lib/preact.js";
import { link } from "../route.js";
import { openDialog } from "./dialog.js";
import { Field } from "./form.js";

/** Asks for a new "Queue" or "Topic", as the actions spell it. */
export function askToCreate(what) {
  const noun = what.toLowerCase();
  openDialog({
    title: `New ${noun}`,
    submit: "Create",
    body: html`
      <${Field} label="Name" name="name" required />
      <${Field} label="Rules" name="verb" as="select">
        <option value="Declare">As JMS makes it: any name, settings of broker.xml</option>
        <option value="Create">As CMQ makes it: with its limits and retention</option>
      <//>`,
    perform: async ({ name, verb }) => {
      const { created } = await call(verb + what, { [`${noun}Name`]: name });
      location.assign(link(noun, { name }));
      return created === 0 ? `${name} was there already.` : `Created ${name}.`;
    },
  });
}
