# After "mvn package": docker build -t carts .
FROM eclipse-temurin:25-jre
COPY target/dependency/ target/carts-1.jar /app/
COPY raft archive-classes /usr/local/bin/
# An archive of the classes shortens each start. It needs the order of the jars that the first one lists.
RUN archive-classes /app
ENV CLASSPATH="/app/carts-1.jar:/app/*"
USER 10001:10001
