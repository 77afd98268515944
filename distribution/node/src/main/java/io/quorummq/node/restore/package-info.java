/* SPDX-License-Identifier: Apache-2.0 */
/** Initializes a new node from a backup or from the data of an Artemis broker. */
@NullMarked
package io.quorummq.node.restore;

import org.jspecify.annotations.NullMarked;
