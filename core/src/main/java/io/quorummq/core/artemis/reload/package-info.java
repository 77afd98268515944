/* SPDX-License-Identifier: Apache-2.0 */
/** Changes the address settings, permissions, queues, diverts and bridges of a running engine. */
@NullMarked
package io.quorummq.core.artemis.reload;

import org.jspecify.annotations.NullMarked;
