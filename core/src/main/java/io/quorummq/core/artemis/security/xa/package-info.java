/* SPDX-License-Identifier: Apache-2.0 */
/** XA transactions: who may complete a branch, and when its outcome may be reported. */
@NullMarked
package io.quorummq.core.artemis.security.xa;

import org.jspecify.annotations.NullMarked;
