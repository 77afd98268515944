{{/*
Takes a dict with xml, className and properties. Sets the properties in the <broker-plugin> element of that class, which is
added if it is missing, and stores the result in xml.
*/}}
{{- define "quorummq.setPlugin" -}}
{{- $start := printf "<broker-plugin class-name=\"%s\"" .className -}}
{{- $xml := replace (print $start "/>") (print $start ">\n      </broker-plugin>") .xml -}}
{{- if not (contains $start $xml) -}}
{{- $xml = replace "</broker-plugins>" (print "  " $start ">\n      </broker-plugin>\n    </broker-plugins>") $xml -}}
{{- end -}}
{{- $old := regexFind (print "(?s)" (regexQuoteMeta $start) ".*?</broker-plugin>") $xml -}}
{{- $new := $old -}}
{{- $properties := .properties | default dict -}}
{{- /* The first matching key counts, and # and * sort before the names that they match. */ -}}
{{- range $key := keys $properties | sortAlpha | reverse -}}
{{- $value := get $properties $key -}}
{{- $text := ternary $value (toJson $value) (kindIs "string" $value) -}}
{{- $new = regexReplaceAllLiteral (printf `\s*<property\s%skey\s*=\s*["']%s["']%[1]s>(\s*</property\s*>)?` `([^>"']|"[^"]*"|'[^']*')*` (regexQuoteMeta $key)) $new "" -}}
{{- $new = replace "</broker-plugin>" (printf "  <property key=\"%s\" value=\"%s\"/>\n      </broker-plugin>" (html $key) (html $text)) $new -}}
{{- end -}}
{{- $_ := set . "xml" (replace $old $new $xml) -}}
{{- end -}}

{{/* Takes a broker.xml. Removes its comments, and spells the tags that the other templates look for as the default file does. */}}
{{- define "quorummq.normalizedXml" -}}
{{- $xml := regexReplaceAllLiteral `(?s)<!--.*?-->` . "" -}}
{{- $xml = regexReplaceAll `<(broker-plugin|acceptor)\s+(class-name|name)\s*=\s*["']([^"']*)["']\s*(/?)>` $xml `<${1} ${2}="${3}"${4}>` -}}
{{- regexReplaceAll `</(broker-plugins?|acceptors?)\s+>` $xml `</${1}>` -}}
{{- end -}}

{{/* The default broker.xml, or that of the value files, with the other values applied. */}}
{{- define "quorummq.brokerXml" -}}
{{- $xml := include "quorummq.normalizedXml" (get .Values.files "broker.xml") | default (.Files.Get "files/broker.xml") -}}
{{- range list "</acceptors>" "</broker-plugins>" -}}
{{- if not (contains . $xml) }}{{ fail (printf "files.\"broker.xml\" has no %s; start from the default etc/broker.xml" .) }}{{ end -}}
{{- end -}}
{{- $protocols := join "," .Values.protocols -}}
{{- if ne $protocols "CORE,AMQP" -}}
{{- $list := `(<acceptor name="core">[^<]*[?;]protocols=)[^;&<\s]*` -}}
{{- if not (or (regexMatch $list $xml) (contains "?protocols=CORE,AMQP;" $xml)) -}}
{{- fail (printf "protocols is %s, but files.\"broker.xml\" has no acceptor 'core' with the option protocols; add it, or remove the value" $protocols) -}}
{{- end -}}
{{- $own := regexFind $list $xml | splitList "protocols=" | last -}}
{{- if and $own (ne $own "CORE,AMQP") (ne (concat .Values.protocols (splitList "," $own) | uniq | len) (.Values.protocols | uniq | len)) -}}
{{- fail (printf "protocols is %s, but the acceptor 'core' of files.\"broker.xml\" has %s; list those too, or remove them from the file" $protocols $own) -}}
{{- end -}}
{{- $xml = regexReplaceAll $list $xml (print "${1}" $protocols) | replace "?protocols=CORE,AMQP;" (printf "?protocols=%s;" $protocols) -}}
{{- end -}}
{{- $settings := dict -}}

{{- if include "quorummq.clientTls" . -}}
{{- $tls := "sslEnabled=true;keyStoreType=PKCS12;keyStorePath=/tmp/clients.p12;keyStorePassword=quorummq" -}}
{{- range $name, $port := dict "core" 61617 "amqp" 5671 -}}
{{- $plain := regexFind (printf "<acceptor name=\"%s\">[^<?]*\\?[^<]*" $name) $xml | required (printf "clients have TLS, but files.\"broker.xml\" has no acceptor '%s' whose options the encrypted one can copy; add it, or set tls.clients.enabled to false" $name) -}}
{{- $options := (splitn "?" 2 $plain)._1 -}}
{{- $xml = replace "</acceptors>" (printf "  <acceptor name=\"%s-tls\">tcp://0.0.0.0:%d?%s;%s</acceptor>\n    </acceptors>" $name $port $tls $options) $xml -}}
{{- end -}}
{{- $_ := set $settings "CmqBridge" (dict "endpoints" "https://0.0.0.0:8443" "key-store" "/tmp/clients.p12" "key-store-password" "quorummq") -}}
{{- end -}}
{{- if include "quorummq.clientTlsSecret" . -}}
{{- $_ := set $settings "AdminPlugin" (dict "https-port" 9443 "key-store" "/tmp/clients.p12" "key-store-password" "quorummq") -}}
{{- end -}}

{{- with .Values.logins.external -}}
{{- if .existingSecret -}}
{{- $_ := set $settings "LoginPlugin" (merge (dict "external-logins" true) .rules) -}}
{{- else if .rules -}}
{{- fail "logins.external.rules is set, but logins.external.existingSecret is empty; name a Secret with login.config" -}}
{{- end -}}
{{- end -}}

{{- with .Values.backup -}}
{{- if .enabled -}}
{{- $_ := set $settings "BackupPlugin" (dict "directory" "/var/backups/quorummq" "interval-seconds" .intervalSeconds "start-time" .startTime "keep" .keep "archive-seconds" .archiveSeconds) -}}
{{- end -}}
{{- end -}}

{{- $packages := dict "QueuePlugin" "core.artemis" "ReplicationPlugin" "replication" "CmqBridge" "rest" "AdminPlugin" "admin" "LoginPlugin" "core.artemis" "BackupPlugin" "node.backup" -}}
{{- $file := dict "xml" $xml -}}
{{- range list $settings .Values.settings -}}
{{- range $plugin, $properties := . -}}
{{- include "quorummq.setPlugin" (set (set $file "className" (printf "io.quorummq.%s.%s" (get $packages $plugin) $plugin)) "properties" $properties) -}}
{{- end -}}
{{- end -}}
{{- range .Values.plugins -}}
{{- include "quorummq.setPlugin" (set (set $file "className" .className) "properties" .properties) -}}
{{- end -}}
{{- $file.xml -}}
{{- end -}}
