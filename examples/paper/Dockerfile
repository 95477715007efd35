# SPDX-License-Identifier: Apache-2.0
#
# Paper with its plugins and a map. THE IMAGE CONTAINS MOJANG'S CODE: push it only to a private registry.

# This stage uses the image's downloader as its scripts do (itzg/docker-minecraft-server 9d6aefc,
# scripts/start-deployPaper and start-setupModpack).
FROM docker.io/itzg/minecraft-server:2026.12.2-java25 AS build
ARG MINECRAFT=26.3
ARG PAPER_BUILD=
WORKDIR /download
RUN mc-image-helper install-paper --output-directory=/download --project=paper \
        --version="$MINECRAFT" ${PAPER_BUILD:+--build="$PAPER_BUILD"} && \
    mkdir /paper && mv paper-*.jar /paper/paper.jar

# Paper's launcher downloads Mojang's jar and patches it. At later starts it only compares the hashes of
# the files in bundlerRepoDir, so they may be read-only (PaperMC/Paperclip a8c1240, Paperclip.java).
RUN java -DbundlerRepoDir=/paper -Dpaperclip.patchonly=true -jar /paper/paper.jar && chmod -R a+rX /paper

ARG MODRINTH_PROJECTS=viaversion
WORKDIR /content
RUN [ -z "$MODRINTH_PROJECTS" ] || mc-image-helper modrinth --output-directory=/content \
        --projects="$MODRINTH_PROJECTS" --game-version="$MINECRAFT" --loader=paper
COPY content /content
COPY first-start.sh /first-start.sh
ARG ACCEPT_EULA=
RUN bash /first-start.sh

FROM docker.io/library/eclipse-temurin:25-jre
COPY --from=build /paper /paper
COPY --from=build /content /content
USER 1000:1000
WORKDIR /data
ENTRYPOINT ["java", "-XX:MaxRAMPercentage=75", "-DbundlerRepoDir=/paper", "-jar", "/paper/paper.jar", "--nogui"]
