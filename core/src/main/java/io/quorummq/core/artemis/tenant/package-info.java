/* SPDX-License-Identifier: Apache-2.0 */
/** Maps the engine's addresses to tenants and tracks each tenant's resource usage. */
@NullMarked
package io.quorummq.core.artemis.tenant;

import org.jspecify.annotations.NullMarked;
