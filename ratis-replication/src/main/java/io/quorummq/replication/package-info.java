/* SPDX-License-Identifier: Apache-2.0 */
/** Provides replicated storage for the durable files of the Artemis engine. */
@NullMarked
package io.quorummq.replication;

import org.jspecify.annotations.NullMarked;
