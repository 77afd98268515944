/* SPDX-License-Identifier: Apache-2.0 */
/** Stores Artemis' journals, large messages and pages in replicated files. */
@NullMarked
package io.quorummq.replication.artemis;

import org.jspecify.annotations.NullMarked;
