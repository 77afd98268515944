/* SPDX-License-Identifier: Apache-2.0 */
/** Finds the user name in the first bytes of a connection, and answers the client until it has sent that name. */
@NullMarked
package io.quorummq.core.artemis.gateway.login;

import org.jspecify.annotations.NullMarked;
