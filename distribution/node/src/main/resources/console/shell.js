/* SPDX-License-Identifier: Apache-2.0 */

import { html, useLayoutEffect, useRef } from "./lib/preact.js";
import { NotFound } from "./parts/blocks.js";
import { DialogHost } from "./parts/dialog.js";
import { ClusterNotice } from "./parts/notices.js";
import { Outcomes } from "./parts/outcomes.js";
import { TenantFilter } from "./parts/tenants.js";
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
import { UserScreen } from "./screens/user.js";
import { Users } from "./screens/users.js";
import { SessionContext } from "./session.js";
import { isSharded } from "./shards.js";

/**
 * A screen without a title shows the object that the URL names.
 * @type {{ path: string, view: (props: ScreenProps) => View, title?: string, parent?: string,
 *   isListed?: (session: Session, status?: Cluster) => boolean }[]}
 */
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
  { path: "user", view: UserScreen, parent: "users" },
];

/** @type {(typeof SCREENS)[0]} */
const MISSING = { path: "", view: () => html`<${NotFound}>The console has no such screen.<//>`, title: "Not found" };

/** @param {KeyboardEvent & { target: Element }} event */
function focusSearch(event) {
  const search = /** @type {HTMLElement | null} */ (document.querySelector("input[type=search]"));
  if (event.key === "/" && search && !event.target.closest("input, textarea, dialog")) {
    event.preventDefault();
    search.focus();
  }
}

/**
 * The layout shared by all screens: header, navigation and notices.
 * @param {{ firstSession: Session, onLogOut: () => void }} props
 */
export function Shell({ firstSession, onLogOut }) {
  // The user's roles can change, and so can the user, by a login in another tab.
  const session = useQuery("DescribeSession").data ?? firstSession;
  const { screen: path, parameters } = useRoute(session.tenant);
  const { tenant, name } = parameters;
  const screen = SCREENS.find((one) => one.path === path && (one.title || name)) ?? MISSING;
  const place = link(screen.path, { name });
  const cluster = useQuery("DescribeCluster");
  const main = /** @type {{ current: HTMLElement }} */ (useRef());
  useWindowEvent("keydown", focusSearch);
  useLayoutEffect(() => {
    document.title = `${screen.title ?? name} · ${tenant} · QuorumMQ`;
    // The arrow keys in the tenant selector change the place with every step.
    if (!document.activeElement?.matches("select")) {
      main.current.focus();
    }
    scrollTo(0, 0);
  }, [place]);
  const current = screen.parent ?? (screen.path || "overview");
  const menu = SCREENS.filter((one) => one.title && (one.isListed?.(session, cluster.data) ?? true)).map(
    (one) => html`<a href=${link(one.path)} aria-current=${one.path === current}>${one.title}</a>`,
  );
  return html`
    <header class="top">
      <a class="brand" href=${link("overview")}><img src="icon.svg" alt="" />QuorumMQ</a>
      <nav class="tabs" aria-label="Screens">${menu}</nav>
      <div class="row account">
        <${TenantFilter} session=${session} tenant=${tenant} isSharded=${isSharded(cluster.data)} screen=${current} />
        <span class="muted cut" title=${session.user}>${session.user}</span>
        <${ThemeSwitch} />
        <button onClick=${onLogOut}>Log out</button>
      </div>
    </header>
    <main ref=${main} tabindex="-1">
      <${ClusterNotice} cluster=${cluster} />
      <div class="stack" key=${place + session.user}>
        <${SessionContext.Provider} value=${session}>
          <${screen.view} parameters=${parameters} cluster=${cluster} session=${session} tenant=${tenant} />
        <//>
      </div>
      <${DialogHost} key=${session.user} place=${place} />
    </main>
    <${Outcomes} />`;
}
