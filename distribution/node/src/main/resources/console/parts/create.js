/* SPDX-License-Identifier: Apache-2.0 */

import { call } from "../api.js";
import { html } from "../lib/preact.js";
import { link } from "../route.js";
import { openDialog } from "./dialog.js";
import { Field } from "./form.js";

/** Opens the dialog that creates a queue or topic. `what` is "Queue" or "Topic", as in the action names. */
export function askToCreate(what) {
  const noun = what.toLowerCase();
  openDialog({
    title: `New ${noun}`,
    submit: "Create",
    body: html`
      <${Field} label="Name" name="name" required />
      <${Field} label="Type" name="verb" as="select">
        <option value="Declare">JMS: with the settings of broker.xml</option>
        <option value="Create">CMQ: with CMQ limits and retention</option>
      <//>`,
    perform: async ({ name, verb }) => {
      const { created } = await call(verb + what, { [`${noun}Name`]: name });
      location.assign(link(noun, { name }));
      return created === 0 ? `${name} already exists.` : `Created ${name}.`;
    },
  });
}
