<#-- The template of licenses/THIRD-PARTY.txt. The script "build" parses the lines of the list. -->
Third-party libraries in QuorumMQ

The directory that is named after a library holds the license and notice files
from its jar, if it has any. The text of Apache-2.0 is in ../LICENSE, and those
of EPL-1.0 and EPL-2.0 are in this directory.

The library htm contains Preact, whose MIT license is in the directory preact.

The libraries are unmodified, except that the JUnit extension also has copies
of Jackson, Jetty and SLF4J under other package names. The source code of each
library is available from its project, and from Maven Central under the
coordinates below.

Coordinates | Licenses that the library declares | Project

<#list dependencyMap as entry>
<#assign library = entry.getKey()/>
${library.groupId}:${library.artifactId}:${library.version} | ${entry.getValue()?join("; ")} | ${library.url!"-"}
</#list>
