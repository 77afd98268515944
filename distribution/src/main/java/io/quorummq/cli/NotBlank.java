/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import picocli.CommandLine;

/** Reads the value of an option that narrows: a script whose variable is not set would otherwise mean all messages. */
final class NotBlank implements CommandLine.ITypeConverter<String> {
    @Override
    public String convert(String text) {
        if (text.isBlank()) {
            throw new CommandLine.TypeConversionException("the value must not be empty");
        }
        return text;
    }
}
