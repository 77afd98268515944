/* SPDX-License-Identifier: Apache-2.0 */

import { html, useLayoutEffect, useRef } from "./lib/preact.js";
import { DialogHost } from "./parts/dialog.js";
import { ClusterNotice, Toast } from "./parts/notices.js";
import { TenantFilter, useTenant } from "./parts/tenants.js";
import { ThemeSwitch } from "./parts/theme.js";
import { useQuery } from "./query.js";
import { link, useRoute, useWindowEvent } from "./route.js";
import { Connections } from "./screens/connections.js";
import { DeadLetters } from "./screens/dead-letters.js";
import { Overview } from "./screens/overview.js";
import { Queue } from "./screens/queue.js";
import { Queues } from "./screens/queues.js";
import { Shards } from "./screens/shards.js";
import { Tenants } from "./screens/tenants.js";
import { Topic } from "./screens/topic.js";
import { Topics } from "./screens/topics.js";
import { Users } from "./screens/users.js";
import { isSharded } from "./shards.js";

const SCREENS = [
  { path: "overview", view: Overview, title: "Overview" },
  { path: "queues", view: Queues, title: "Queues" },
  { path: "queue", view: Queue, parent: "queues" },
  { path: "topics", view: Topics, title: "Topics" },
  { path: "topic", view: Topic, parent: "topics" },
  { path: "dead-letters", view: DeadLetters, title: "Dead letters" },
  { path: "connections", view: Connections, title: "Connections" },
  { path: "shards", view: Shards, title: "Shards", isListed: (_session, status) => isSharded(status) },
  { path: "tenants", view: Tenants, title: "Tenants" },
  { path: "users", view: Users, title: "Users", isListed: (session) => session.seesCluster },
];

function focusSearch(event) {
  const search = document.querySelector("input[type=search]");
  if (event.key === "/" && search && !event.target.closest("input, textarea, dialog")) {
    event.preventDefault();
    search.focus();
  }
}

/** The layout shared by all screens: header, navigation and notices. */
export function Shell({ session, onLogOut }) {
  const { screen: path, parameters } = useRoute();
  const screen = SCREENS.find((one) => one.path === path && (one.title || parameters.name)) ?? SCREENS[0];
  const place = link(screen.path, { name: parameters.name });
  const [tenant, chooseTenant] = useTenant(session);
  const cluster = useQuery("DescribeCluster");
  const main = useRef();
  useWindowEvent("keydown", focusSearch);
  useLayoutEffect(() => {
    document.title = `${screen.title ?? parameters.name} · QuorumMQ`;
    main.current.focus();
    scrollTo(0, 0);
  }, [place]);
  const menu = SCREENS.filter((one) => one.title && (one.isListed?.(session, cluster.data) ?? true));
  const current = screen.parent ?? screen.path;
  const entry = (one) => html`<a href=${link(one.path)} aria-current=${one.path === current}>${one.title}</a>`;
  return html`
    <header class="top">
      <a class="brand" href=${link("overview")}><img src="icon.svg" alt="" />QuorumMQ</a>
      <nav class="tabs" aria-label="Screens">${menu.map(entry)}</nav>
      <div class="row account">
        <${TenantFilter} session=${session} tenant=${tenant} isSharded=${isSharded(cluster.data)} onChoice=${chooseTenant} />
        <span class="muted cut" title=${session.user}>${session.user}</span>
        <${ThemeSwitch} />
        <button onClick=${onLogOut}>Log out</button>
      </div>
    </header>
    <main ref=${main} tabindex="-1">
      <${ClusterNotice} cluster=${cluster} />
      <div class="stack" key=${tenant + place}>
        <${screen.view} parameters=${parameters} cluster=${cluster} session=${session} tenant=${tenant}
          onTenantChoice=${chooseTenant} />
        <${DialogHost} />
      </div>
    </main>
    <${Toast} />`;
}
