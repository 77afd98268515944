/* SPDX-License-Identifier: Apache-2.0 */
/** Commands for credentials, tenants, connections and definitions. */
@NullMarked
package io.quorummq.cli.admin;

import org.jspecify.annotations.NullMarked;
