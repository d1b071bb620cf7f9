# After "mvn package": docker build -t carts .
FROM eclipse-temurin:17-jre
COPY target/dependency/ target/carts-1.jar /app/
COPY raft /usr/local/bin/
ENV CLASSPATH="/app/*"
USER 10001:10001
