/* SPDX-License-Identifier: Apache-2.0 */
/** Adapts JMS selectors so that Artemis' parser accepts them. */
@NullMarked
package io.quorummq.core.artemis.message.selector;

import org.jspecify.annotations.NullMarked;
