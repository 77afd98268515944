/* SPDX-License-Identifier: Apache-2.0 */
/** The web console: its static files, authentication and API calls. */
@NullMarked
package io.quorummq.admin.console;

import org.jspecify.annotations.NullMarked;
