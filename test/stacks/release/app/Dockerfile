FROM debian:bookworm-slim
ARG VERSION
ENV VERSION=$VERSION
COPY app.py /app/
WORKDIR /app
