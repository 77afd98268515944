/* SPDX-License-Identifier: Apache-2.0 */

// The responses that the console reads. The manual's pages on the management API and the CMQ API specify them.

type Flag = 0 | 1;
type Permission = "send" | "browse" | "consume" | "redrive" | "trace" | "change" | "delete" | "manage";

interface Guarded {
  allowed?: Permission[];
}

interface Sample {
  timeMillis: number;
  unavailableShards?: number[];
}

interface Listing extends Sample {
  totalCount: number;
}

interface Counts {
  messages: number;
  visible: number;
  leased: number;
  delayed: number;
  counting: Flag;
  consumers: number;
  oldestMillis: number;
  addedTotal: number;
  acknowledgedTotal: number;
  deadLetteredTotal: number;
}

type Trouble = "expiring" | "stuck" | "paused" | "unattended";
type Totals = Counts &
  Sample &
  Record<"queues" | "topics" | "connections" | `${Trouble}QueueCount`, number> &
  Record<`${Trouble}Queues`, string[]>;

interface RetryPolicy {
  maxReceiveCount: number;
  deadLetterQueue: string;
  pauses?: { minMillis: number; maxMillis: number }[];
}

interface Balance {
  initial: number;
  entered: number;
  left: { reason: string; description: string; dropped: Flag; count: number }[];
  held: number;
  difference: number;
}

interface QueueRow extends Counts, Guarded {
  queueName: string;
  queueId: string;
  address: string;
  kind: "queue" | "subscription" | "temporary";
  durable: Flag;
  paused: Flag;
  filter: string;
  lastValueKey: string;
  nonDestructive: Flag;
  exclusive: Flag;
  maxConsumers: number;
  ackTimeoutSeconds: number;
  shard?: number;
  storedBytes?: number;
  balance?: Balance;
  effectiveRetryPolicy?: RetryPolicy;
  subscriptionList?: { topicName: string; subscriptionName: string }[];
  subscriptionCount?: number;
  quarantined?: number;
  deadLetterSourceList?: string[];
  deadLetterSourceCount?: number;
}

interface QueueAttributes {
  revision?: string;
  unlimited: string[];
  deadLetterPolicy?: string;
  deadLetterTarget?: string;
  rewindSeconds: number;
  [name: string]: unknown;
}

interface TopicRow extends Counts, Guarded {
  topicName: string;
  topicId: string;
  subscriptions: number;
  publishedTotal: number;
}

interface TopicAttributes {
  revision?: string;
  topicName: string;
  topicId: string;
  maxMsgSize: number;
  trace: Flag;
  filterType: 1 | 2;
  createTime: number;
}

interface SubscriptionRow extends Guarded {
  revision?: string;
  topicName: string;
  subscriptionName: string;
  protocol: string;
  endpoint: string;
  filterTag: string[];
  bindingKey: string[];
  owner?: string;
  signed?: Flag;
  msgCount: number;
  holdReason?: string;
  pushState?: "ok" | "retrying" | "failing";
  failingSinceMillis?: number;
  nextAttemptMillis?: number;
  lastError?: string;
  lastErrorMillis?: number;
  lastSuccessMillis?: number;
  [name: string]: unknown;
}

interface ClientRow extends Guarded {
  user: string;
  protocol: string;
  remoteAddress: string;
  clientId: string;
  sinceMillis: number;
}

interface ConsumerRow extends ClientRow {
  consumerId: string;
  selector: string;
  held: number;
  stuck: Flag;
  oldestMsgId: string;
  unacknowledgedSinceMillis: number;
  lastAcknowledgedMillis: number;
}

interface ConnectionRow extends ClientRow {
  connectionId: string;
  tls: Flag;
  sessions: number;
  producers: number;
  consumers: number;
  sentTotal: number;
  deliveredTotal: number;
}

interface DeadLetterGroup extends Guarded {
  queueName: string;
  sourceQueue: string;
  reason: string;
  count: number;
  failures?: Record<string, number>;
  firstMillis: number;
  lastMillis: number;
}

interface Move extends Guarded {
  moveId: string;
  kind: "move" | "redrive" | "discard";
  queueName: string;
  targetQueue: string;
  user: string;
  startedMillis: number;
  state: "running" | "done" | "cancelled" | "failed";
  moved: number;
  skipped: number;
  problem: string;
}

interface DeadLetterEvent {
  queueName: string;
  reason: string;
  timeMillis: number;
  attempts: number;
}

interface Message {
  msgId: string;
  originId?: string;
  sentId: string;
  state?: "visible" | "leased" | "backing-off" | "delayed";
  enqueuedMillis: number;
  dueMillis?: number;
  attempts: number;
  size: number;
  headers: Texts;
  properties: Texts;
  propertyTypes?: Texts;
  body: string;
  bodyEncoding: "text" | "base64";
  bodyCut: Flag;
  sourceQueue?: string;
  reason?: string;
  deadLetterFailure?: string;
  deadLetterConsumer?: string;
  deadLetterError?: string;
  history: DeadLetterEvent[];
  [field: string]: unknown;
}

interface SearchProgress {
  matches: number;
  examined: number;
  total: number;
  nextCursor: string;
}

interface TailPage {
  msgList: Message[];
  missed: number;
  interrupted: Flag;
  nextCursor: string;
}

interface TraceEvent {
  timeMillis: number;
  stage: string;
  msgId: string;
  client?: string;
  detail?: string;
  subscriptionName?: string;
}

interface TenantRow {
  revision?: string;
  tenantName: string;
  spread?: Flag;
  unavailable?: Flag;
  [figure: string]: number | string | undefined;
}

interface User {
  revision?: string;
  user: string;
  tenant: string;
  roles: string[];
  near: string;
  unlimited: boolean;
  keys: number;
  keyRevision?: string;
}

interface Session extends User {
  seesCluster: boolean;
  administrator: boolean;
  mayCreate: boolean;
  maySend: boolean;
  managesTenants: boolean;
}

interface Grant {
  role: string;
  match: string;
  permissions: string[];
}

interface Replica {
  id: string;
  role: string;
  state: string;
  address: string;
  console?: string;
  version?: string;
  applied: number;
  lagEntries: number;
  lagBytes: number;
  diskFreeBytes?: number;
  diskTotalBytes?: number;
  heapLiveBytes?: number;
  heapMaxBytes?: number;
  memoryAlarm?: string;
  backupAgeSeconds?: number;
}

type ShardReplica = Replica & { shard: string };
type ClusterNode = Replica & { replicas: ShardReplica[] };

interface Shard {
  shard: string;
  leader: string;
  term: number;
  tenants?: number;
  replicas: Replica[];
}

interface PlacedNode {
  node: string;
  zone?: string;
  draining: boolean;
  silenceSeconds: number;
  shards: number[];
  leads: number[];
}

interface ReplicaMove {
  shard: number;
  from?: string;
  to?: string;
  reason: string;
  copiedBytes: number;
  totalBytes: number;
  isRunning?: boolean;
}

interface Placement {
  copies?: number;
  maintenanceSeconds: number;
  nodes: PlacedNode[];
  running: ReplicaMove[];
  planned: ReplicaMove[];
  obstacles: string[];
  underReplicated: number[];
  autoSplit?: { planned: string[]; obstacles: string[] };
}

interface Cluster {
  shards: Shard[];
  warnings: string[];
  placement?: Placement;
  standby?: { seconds: number; bytes: number; following: number; nodes: number };
}

interface Outbox {
  address: string;
  shard: number;
  target: number;
  messages: number;
  oldestMillis: number;
  error?: string;
}

interface PluginRow extends Record<"calls" | "rejections" | "errors" | "droppedEvents" | "seconds", number> {
  name: string;
  className: string;
  type: string;
  version: string;
  checksum: string;
}

interface Setting {
  name: string;
  value: string;
  isDefault: Flag;
}

interface Divert {
  name: string;
  forwardingAddress: string;
  filter: string;
  exclusive: Flag;
}

/** The calls whose responses the console does not read. */
type Command =
  | `Log${"In" | "Out"}`
  | `${"Pause" | "Resume" | "Remove"}Queue`
  | `${"Cancel" | "Reschedule"}Message`
  | `Set${"Queue" | "Topic" | "Subscription" | "Tenant"}Attributes`
  | `Set${"AckTimeout" | "Roles" | "Near"}`
  | `Remove${"Topic" | "User" | "OlderKey"}`
  | `${"Create" | "Delete"}Tenant`
  | "CancelMove"
  | "CloseConnection"
  | "Subscribe"
  | "Unsubscribe"
  | "TransferLeadership";

interface Responses extends Record<Command, unknown> {
  AddUser: { user: string; key: string };
  RotateKey: { user: string; key: string };
  BrowseMessages: SearchProgress & { msgList: Message[]; more: Flag };
  CloseConsumer: { connectionClosed: Flag };
  CreateTopic: { created?: Flag };
  DeclareQueue: { created: Flag };
  DeclareTopic: { created: Flag };
  DescribeAddressSettings: { settingList: Setting[]; divertList: Divert[] };
  DescribeCluster: Cluster;
  DescribeConnections: Listing & { connectionList: ConnectionRow[] };
  DescribeConsumers: Listing & { consumerList: ConsumerRow[] };
  DescribeDeadLetters: Listing & { groupList: DeadLetterGroup[]; msgCount: number; counting: Flag };
  DescribeGrants: { grantList: Grant[] };
  DescribeHistory: { sampleList: (Counts & Sample)[]; unavailableShards?: number[] };
  DescribeMoves: Listing & { moveList: Move[] };
  DescribeOutboxes: { outboxes: Outbox[]; omitted: number; unavailable: number[] };
  DescribeOverview: Totals;
  DescribePlugins: { nodes: { node: string; plugins: PluginRow[] }[] };
  DescribeQueues: Listing & { queueList: QueueRow[] };
  DescribeSession: Session;
  DescribeShardTenants: { shardList: { shard: number; tenants: string }[] };
  DescribeSubscriptions: Listing & { subscriptionList: SubscriptionRow[] };
  DescribeTenants: Listing & { tenantList: TenantRow[] };
  DescribeTopics: Listing & { topicList: TopicRow[] };
  DescribeUsers: { userList: User[] };
  DiscardMessages: Move;
  MoveMessages: Move;
  ExportMessages: SearchProgress & { lines: string };
  ImportMessages: { imported: number; skippedLines: number; nextCursor: string };
  GetQueueAttributes: QueueAttributes;
  GetTopicAttributes: TopicAttributes;
  PreviewQueueAttributes: { tooOldMsgNum: number; effectiveRetryPolicy?: RetryPolicy };
  PublishMessage: { msgId: string };
  PutMessage: { msgId: string };
  SendMessage: { msgId: string };
  PurgeQueue: { msgCount: number };
  QueryMessageTrace: { eventList: TraceEvent[]; droppedEvents: number; nextCursor?: string };
  ReadMessageBody: { size: number; bodyEncoding: "text" | "base64" | "other"; data: string };
  RetrySubscription: { msgCount: number };
  RewindQueue: { msgCount: number; consumers: string[] };
  TailQueue: TailPage;
  TailTopic: TailPage;
}
