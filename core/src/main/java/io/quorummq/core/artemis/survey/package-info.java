/* SPDX-License-Identifier: Apache-2.0 */
/** Inspects the directories of a stopped Artemis broker without writing to them. */
@NullMarked
package io.quorummq.core.artemis.survey;

import org.jspecify.annotations.NullMarked;
