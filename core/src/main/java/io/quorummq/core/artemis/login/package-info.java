/* SPDX-License-Identifier: Apache-2.0 */
/** Reads {@code login.config} and runs its JAAS modules for external logins. */
@NullMarked
package io.quorummq.core.artemis.login;

import org.jspecify.annotations.NullMarked;
