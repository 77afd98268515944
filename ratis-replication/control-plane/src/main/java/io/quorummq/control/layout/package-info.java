/* SPDX-License-Identifier: Apache-2.0 */
/** The replicated layout, which lists the cluster's shards and assigns tenants to them. */
@NullMarked
package io.quorummq.control.layout;

import org.jspecify.annotations.NullMarked;
