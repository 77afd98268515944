/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Marks a fault test that CI has no time for. It runs with {@code -Dquorummq.test.all-faults=true}. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@EnabledIfSystemProperty(named = TortureIT.ALL_FAULTS, matches = "true")
@interface OnlyWithAllFaults {}
