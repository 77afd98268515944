/* SPDX-License-Identifier: Apache-2.0 */

/**
 * Returns whether a cluster status has several shards. A tenant's user always gets a status with one shard.
 * @param {Cluster | undefined} status
 */
export function isSharded(status) {
  return (status?.shards.length ?? 0) > 1;
}

/**
 * Returns the ID of a shard's leader, or undefined unless that node itself confirms that it is the leader.
 * @param {Shard} shard
 */
export function leaderOf(shard) {
  return shard.replicas.find((replica) => replica.id === shard.leader && replica.role === "leader")?.id;
}

/** @param {Cluster} status */
export function leaderless(status) {
  return status.shards.filter((shard) => !leaderOf(shard));
}

/**
 * Returns the replicas of all shards, each with the member `shard`.
 * @param {Cluster} status
 */
export function replicasOf(status) {
  return status.shards.flatMap(({ shard, replicas }) => replicas.map((replica) => ({ ...replica, shard })));
}

/**
 * Returns whether a replica is the target of a move, which is expected to be behind.
 * @param {{ shard: string, role: string }} replica
 */
export function isArriving({ shard, role }) {
  return shard !== "0" && role === "joining";
}

/**
 * Returns the nodes, which are the members of shard 0, each with the `replicas` that it has.
 * @param {Cluster} status
 */
export function nodesOf(status) {
  const all = replicasOf(status).filter((replica) => !isArriving(replica));
  return status.shards[0].replicas.map((node) => ({ ...node, replicas: all.filter(({ id }) => id === node.id) }));
}

/**
 * Names shards, or the shards of replicas: "shard 1" or "shards 0, 2".
 * @param {{ shard: string | number }[]} list
 */
export function shardNames(list) {
  return `${list.length === 1 ? "shard" : "shards"} ${list.map(({ shard }) => shard).join(", ")}`;
}
