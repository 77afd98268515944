/* SPDX-License-Identifier: Apache-2.0 */
/** The settings, role mapping, cache and threads of external logins. */
@NullMarked
package io.quorummq.core.login;

import org.jspecify.annotations.NullMarked;
