/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The {@code quorummq-test torture} command, which creates a cluster, puts it under load, injects one fault after another,
 * and checks what the clients observed.
 */
@NullMarked
package io.quorummq.torture;

import org.jspecify.annotations.NullMarked;
