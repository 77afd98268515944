/** Detects an engine that hangs, gives up its shard, and ends the process if the engine's threads cannot end. */
@NullMarked
package io.quorummq.node.watchdog;

import org.jspecify.annotations.NullMarked;
