/* SPDX-License-Identifier: Apache-2.0 */
/** Periodic checks of the disk, heap, clock, ports, certificates and peers of a node. */
@NullMarked
package io.quorummq.node.monitoring;

import org.jspecify.annotations.NullMarked;
