#!/bin/sh
# Usage, as root in a disposable machine: stand-in-gpu.sh card|driver|cdi
# Imitates the steps by which an NVIDIA GPU becomes usable after a boot. A reboot undoes each of them.
set -eu

uuid=GPU-11111111-2222-3333-4444-555555555555
case $1 in
  card)
    mkdir -p /sys/bus/pci/devices
    mount -t tmpfs -o mode=755 card /sys/bus/pci/devices
    mkdir /sys/bus/pci/devices/card
    printf 'PCI_CLASS=30200\nPCI_ID=10DE:2684\n' >/sys/bus/pci/devices/card/uevent
    cat >/usr/local/bin/nvidia-smi <<END
#!/bin/sh
[ -e /dev/nvidia0 ] || { echo "NVIDIA-SMI has failed because it cannot reach the driver."; exit 9; }
echo "$uuid, NVIDIA GeForce RTX 4090, 24564, 8.9, 580.86, 0, 20, 1, 40"
END
    chmod 755 /usr/local/bin/nvidia-smi
    ;;
  driver)
    # The number of /dev/loop-control, which a container may open only if CDI allows it.
    for node in nvidiactl nvidia-uvm nvidia0; do mknod -m 666 /dev/$node c 10 237; done
    ;;
  cdi)
    mkdir -p /var/run/cdi
    cat >/var/run/cdi/nvidia.yaml <<END
cdiVersion: 0.5.0
kind: nvidia.com/gpu
devices:
  - name: $uuid
    containerEdits:
      deviceNodes: [{path: /dev/nvidia0}]
containerEdits:
  deviceNodes: [{path: /dev/nvidiactl}, {path: /dev/nvidia-uvm}]
END
    ;;
  *) exit 2 ;;
esac
