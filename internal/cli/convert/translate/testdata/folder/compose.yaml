# One server with a folder, plugins, voice chat and archives.
x-common: &common
  restart: unless-stopped
  env_file: game.env

services:
  survival:
    <<: *common
    image: itzg/minecraft-server:${TAG}
    tty: true
    environment:
      EULA: true
      TYPE: PAPER
      VERSION: "1.21.10"
      LEVEL: island
      MAX_PLAYERS: 12
      UID: 1001
      GID: 100
      PVP: "off"
      MOTD: Costs $$(nothing)
      PLUGINS: |
        https://example.org/voice.jar
        https://example.org/map.jar
    ports:
    - 25565:25565
    - 24454:24454/udp
    - 25575:25575
    - 127.0.0.1:8100:8100
    volumes:
    - ./my world:/data
    - ./plugins:/plugins:ro
    - /etc/localtime:/etc/localtime:ro
    mem_limit: 6g
    stop_grace_period: 2m
  backups:
    <<: *common
    image: itzg/mc-backup
    environment:
    - RCON_HOST=survival
    - BACKUP_INTERVAL=6h
    volumes:
    - ./my world:/data:ro
    - ./archives:/backups
  database:
    image: example.org/database:1
    env_file: absent.env
