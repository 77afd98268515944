/* SPDX-License-Identifier: Apache-2.0 */
/**
 * AMQP 1.0 behavior that Artemis lacks, such as completing drains, rolling back abandoned transactions and timing out
 * idle connections.
 */
@NullMarked
package io.quorummq.core.artemis.protocol.amqp;

import org.jspecify.annotations.NullMarked;
