# SPDX-License-Identifier: Apache-2.0
#
# Run `mvn package` first: this image takes the jars from target/app.
FROM docker.io/library/eclipse-temurin:25-jre
COPY target/app /app
COPY start.sh /start.sh
RUN ["/bin/sh", "/start.sh", "train"]
USER 1000:1000
WORKDIR /data
ENTRYPOINT ["/bin/sh", "/start.sh"]
