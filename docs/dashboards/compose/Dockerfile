# The demo as an image. Built from the top of the project: docker build -f docs/dashboards/compose/Dockerfile .
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /holdfast
COPY . .
RUN mvn -B -ntp -q -pl examples -am package -DskipTests

# Ubuntu's, for its kill: the demo stops and resumes workers with it.
FROM eclipse-temurin:25-jre-noble
COPY --from=build /holdfast/examples/target/holdfast-demo.jar /holdfast-demo.jar
USER nobody
WORKDIR /tmp
ENTRYPOINT ["java", "-jar", "/holdfast-demo.jar"]
EXPOSE 8080
