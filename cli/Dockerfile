# The command holdfast as an image. From the root of the clone: docker build -f cli/Dockerfile -t holdfast .
FROM maven:3.10-eclipse-temurin-25 AS build
COPY . /src
RUN /src/cli/install /opt/holdfast

FROM eclipse-temurin:25-jre
COPY --from=build /opt/holdfast /usr/local
COPY --from=build /src/cli/src/main/sh/prepare-start /usr/local/lib/holdfast/
# The record of classes fits only the JVM that made it.
RUN /usr/local/lib/holdfast/prepare-start /usr/local/lib/holdfast/holdfast.jar
# By number: Kubernetes refuses a name under runAsNonRoot.
USER 65534:65534
ENTRYPOINT ["holdfast"]
