/* SPDX-License-Identifier: Apache-2.0 */
/** TLS for the acceptors of {@code broker.xml}. */
@NullMarked
package io.quorummq.core.artemis.tls;

import org.jspecify.annotations.NullMarked;
